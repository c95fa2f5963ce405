//! The resilience report for the terminal.

use crate::table::aligned;
use stormglass_explore::resilience::{Edge, ServiceFault};

use super::{Cell, Row, Surveyed, TEST_HEADINGS};
use crate::table::filled_columns;

/// Of more tests, only those that have failed get a row.
const MOST_TESTS: usize = 12;

impl Surveyed<'_> {
    /// There is no newline at the end.
    #[must_use]
    pub fn text(&self) -> String {
        let list = |lines: &[String]| Vec::from_iter(lines.iter().map(|it| format!(" {it}"))).join("\n");
        let (rows, resilience) = (self.rows(), self.resilience);
        let single_points = self.single_points_or_none();
        let story = format!(
            "\n Each seed has a story: {}",
            crate::command_line::extended(&self.replay, " --seed SEED")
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

/// The cells of several stacks, with a column for each.
#[must_use]
pub fn side_by_side(all: &[Surveyed<'_>]) -> String {
    let headings =
        Vec::from_iter(["service", "fault"].into_iter().chain(all.iter().map(|it| it.name)).chain([""]));
    let mut rows = Vec::new();
    for (service, fault, cells) in compared(all) {
        let texts = Vec::from_iter(cells.iter().map(|cell| cell.map_or("-".to_owned(), |it| it.summary())));
        let differs = if cells.windows(2).all(|it| are_alike(it[0], it[1])) { "" } else { "differs" };
        rows.push(
            [vec![service.to_owned(), fault.words().to_owned()], texts, vec![differs.to_owned()]].concat(),
        );
    }
    let mut lines = Vec::new();
    for one in all {
        let single_points =
            one.single_points().into_iter().map(|it| format!("single point of failure: {it}"));
        let findings = one.findings.iter().map(|it| format!("{}: {}", it.class.word(), it.line()));
        lines.push(format!(
            "{}: {}\n {}",
            one.name,
            one.findings.verdict(),
            Vec::from_iter(findings.chain(single_points).chain([one.method()])).join("\n ")
        ));
    }
    let table = (!rows.is_empty()).then(|| format!("Resilience\n{}", filled_columns(&headings, &rows)));
    Vec::from_iter(table.into_iter().chain(lines)).join("\n\n")
}

/// Whether two cells differ by no more than the moment of their fault can explain.
fn are_alike(one: Option<Cell<'_>>, other: Option<Cell<'_>>) -> bool {
    let kind = |cell: Cell<'_>| {
        (cell.flag(), cell.measured().map(|it| (it.failed > 0, it.lost() > 0, it.recovery.is_some())))
    };
    let figures = |cell: Option<Cell<'_>>| {
        cell.and_then(|it| {
            it.measured().map(|it| [it.downtime.as_millis(), it.failed as u64 * 250, it.lost() as u64 * 250])
        })
    };
    let is_near = |(one, other): (u64, u64)| one.abs_diff(other) <= (one.max(other) / 5).max(500);
    one.map(kind) == other.map(kind)
        && figures(one).into_iter().flatten().zip(figures(other).into_iter().flatten()).all(is_near)
}

/// Each fault of each service, with its cell in each stack that has one.
pub(super) fn compared<'r>(all: &[Surveyed<'r>]) -> Vec<(&'r str, ServiceFault, Vec<Option<Cell<'r>>>)> {
    let (rows, mut services) = (Vec::from_iter(all.iter().map(Surveyed::rows)), Vec::new());
    for row in rows.iter().flatten() {
        services.extend((!services.contains(&row.service)).then_some(row.service));
    }
    let cells = |service: &str, fault| {
        let own = |rows: &Vec<Row<'r>>| {
            rows.iter().find(|it| it.service == service)?.cells.iter().find(|it| it.fault == fault).copied()
        };
        rows.iter().map(own).collect()
    };
    services
        .into_iter()
        .flat_map(|service| ServiceFault::ALL.map(|fault| (service, fault, cells(service, fault))))
        .collect()
}

fn table(rows: &[Row<'_>]) -> String {
    let mut lines = Vec::new();
    for row in rows {
        for (index, cell) in row.cells.iter().enumerate() {
            let names = [if index == 0 { row.service } else { "" }, cell.fault.words()].map(str::to_owned);
            lines
                .push([&names[..], &cell.texts(), &[cell.experiment.seed.to_string(), cell.flag()]].concat());
        }
    }
    let headings = ["service", "fault", "users saw", "downtime", "recovery", "writes lost", "seed", ""];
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
