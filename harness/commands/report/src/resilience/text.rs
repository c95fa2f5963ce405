//! The resilience report for the terminal.

use crate::table::aligned;
use stormglass_explore::resilience::Edge;

use super::{Row, Surveyed, TEST_HEADINGS};
use crate::table::filled_columns;

/// Of more tests, only those that have failed get a row.
const MOST_TESTS: usize = 12;

impl Surveyed<'_> {
    /// There is no newline at the end.
    #[must_use]
    pub fn text(&self) -> String {
        self.first_parts(usize::MAX)
    }

    /// The parts that are complete when the cells have ended.
    #[must_use]
    pub fn text_of_cells(&self) -> String {
        self.first_parts(2)
    }

    fn first_parts(&self, count: usize) -> String {
        let list = |lines: &[String]| Vec::from_iter(lines.iter().map(|it| format!(" {it}"))).join("\n");
        let (rows, resilience) = (self.rows(), self.resilience);
        let single_points = self.single_points_or_none();
        let story = format!(
            "\n Each experiment has a story: {}",
            crate::command_line::extended(&self.replay, " --experiment NAME")
        );
        let parts = [
            ("single points of failure", list(&single_points)),
            ("resilience", format!("{} {}{story}", table(&rows), self.method())),
            ("calls between services", calls(&resilience.edges)),
            ("tests, by the number of runs", self.tests_table()),
            ("guesses, which `x-stormglass` can correct", list(&resilience.guesses)),
        ];
        let parts = parts
            .into_iter()
            .take(count)
            .filter(|(_, text)| !text.is_empty())
            .map(|(title, text)| format!("{title}\n{text}"));
        format!("resilience report of {}\n\n{}", self.name, Vec::from_iter(parts).join("\n\n"))
    }

    fn tests_table(&self) -> String {
        let mut rows = self.test_rows();
        let shown = rows.iter().filter(|row| row[4] != "0").count().max(MOST_TESTS).min(rows.len());
        let more = if rows.len() > shown {
            format!("\n and {} more that have not failed", rows.len() - shown)
        } else {
            String::new()
        };
        rows.truncate(shown);
        if rows.is_empty() { String::new() } else { aligned(&TEST_HEADINGS, &rows, 1..5) + &more }
    }
}

fn table(rows: &[Row<'_>]) -> String {
    let (mut lines, has_jobs) =
        (Vec::new(), rows.iter().flat_map(|it| &it.cells).any(|it| it.jobs().is_some()));
    for row in rows {
        for (index, cell) in row.cells.iter().enumerate() {
            let names = [if index == 0 { row.service } else { "" }, cell.fault.words()].map(str::to_owned);
            let jobs = has_jobs.then(|| cell.jobs().unwrap_or_default());
            lines.push(
                [&names[..], &cell.texts(), jobs.as_slice(), &[cell.experiment.name.clone(), cell.flag()]]
                    .concat(),
            );
        }
    }
    let headings = ["service", "fault", "users saw", "downtime", "recovery", "writes lost"];
    let headings = [&headings[..], has_jobs.then_some("jobs").as_slice(), &["experiment", ""]].concat();
    if lines.is_empty() { String::new() } else { aligned(&headings, &lines, 3..5) + "\n" }
}

fn calls(edges: &[Edge]) -> String {
    let row =
        |edge: &Edge| vec![edge.from.clone(), format!("{}:{}", edge.to, edge.port), edge.requests.join(", ")];
    if edges.is_empty() {
        String::new()
    } else {
        filled_columns(&["from", "to", "requests"], &Vec::from_iter(edges.iter().map(row)))
    }
}
