//! A comparison for the terminal.

use super::Comparison;
use super::tables::{self, Table};
use crate::table::filled_columns;

/// A table of means that is wider than this continues below.
const WIDTH: usize = 150;

impl Comparison {
    /// The conclusion, the tables of figures, then the result of each variant and its failures. There is no newline at the end.
    #[must_use]
    pub fn text(&self) -> String {
        let about = match self.about() {
            Some(about) => format!("\n {about}"),
            None => {
                let scenarios = self.variants.iter().map(|variant| &variant.scenario);
                let mut lines: Vec<String> =
                    scenarios.map(|one| format!("\n {}: {}", one.name, one.about)).collect();
                lines.dedup();
                lines.concat()
            }
        };
        let mut parts = vec![format!("{}{about}", self.title)];
        let conclusion = self.conclusion();
        parts.extend((!conclusion.is_empty()).then(|| format!("Conclusion\n {}", conclusion.join("\n "))));
        for table in tables::means(self) {
            // Many variants with few figures fit better with a row for each variant.
            let layouts = [wrapped(&table), wrapped(&transposed(&table))];
            let blocks = layouts.into_iter().min_by_key(Vec::len).unwrap_or_default();
            parts.push(format!("{}\n{}", table.title, blocks.join("\n\n")));
        }
        parts.extend(self.flat_line());
        for table in tables::percentiles(self).into_iter().chain(tables::promises(self)) {
            parts.push(format!(
                "{}\n{}",
                table.title,
                block(&table, &Vec::from_iter(0..table.headings.len()))
            ));
        }
        let results =
            self.variants.iter().map(|one| vec![one.label.clone(), format!("{:?}", one.seeds), one.result()]);
        parts.push(format!(
            "Checks\n{}",
            filled_columns(&["", "seeds", "result"], &results.collect::<Vec<_>>())
        ));
        for variant in &self.variants {
            parts.extend(variant.warning().map(|warning| format!("undecided: {}: {warning}", variant.label)));
            for (report, replay) in variant.failures() {
                let verdict = report.host_names.verdict(&report.verdict);
                parts.push(format!("{}: {verdict}\n replay   {replay}", variant.label));
            }
        }
        parts.join("\n\n")
    }
}

/// The table in blocks of columns. Each block repeats the first column.
fn wrapped(table: &Table) -> Vec<String> {
    let (mut blocks, mut columns) = (Vec::new(), vec![0, 1]);
    for next in 2..table.headings.len() {
        let wider = block(table, &[&columns[..], &[next]].concat());
        if wider.lines().any(|line| line.chars().count() > WIDTH) {
            blocks.push(block(table, &columns));
            columns.truncate(1);
        }
        columns.push(next);
    }
    blocks.push(block(table, &columns));
    blocks
}

fn block(table: &Table, columns: &[usize]) -> String {
    let headings: Vec<&str> = columns.iter().map(|&column| &table.headings[column][..]).collect();
    let rows = table.rows.iter().map(|row| columns.iter().map(|&column| row[column].clone()).collect());
    filled_columns(&headings, &rows.collect::<Vec<_>>())
}

fn transposed(table: &Table) -> Table {
    let column = |index: usize| {
        [&table.headings].into_iter().chain(&table.rows).map(|row| row[index].clone()).collect()
    };
    Table {
        title: table.title.clone(),
        headings: column(0),
        rows: (1..table.headings.len()).map(column).collect(),
    }
}
