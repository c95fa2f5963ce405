//! The list of claims as a table. Claims that need no attention share a row if there is too little room.

use stormglass_core::evidence::Topic;

use super::claim::counted;
use super::{Claim, Claims, Status};
use crate::table::aligned;

/// A shared row names its claims in about this many characters.
const NAMES: usize = 90;
/// A longer title would push the evidence of all rows to the right, so it runs into its own evidence.
const TITLE: usize = 36;
/// The claims that share a row, in the order in which they give up their own. The first two always do.
const SHARED: [(Topic, &str); 7] = [
    (Topic::Check, "checks"),
    (Topic::Reach, "conditions"),
    (Topic::Data, "claims about data"),
    (Topic::Fault, "faults and steps"),
    (Topic::Service, "services"),
    (Topic::Recovery, "claims of recovery"),
    (Topic::Assertion, "assertions"),
];

struct Row<'c> {
    /// The first of its claims.
    claim: &'c Claim,
    title: String,
    evidence: String,
}

impl Claims {
    /// The claims of a page: those that runs have judged, without what the tables of checks and conditions show.
    #[must_use]
    pub fn judged(&self) -> Vec<&Claim> {
        self.beside_checks().into_iter().filter(|it| !it.is_unjudged()).collect()
    }

    /// A line for each claim.
    #[must_use]
    pub fn table(&self) -> String {
        text(&Vec::from_iter(self.iter().map(Row::of)))
    }

    /// The same without what the tables of checks and conditions show.
    #[must_use]
    pub fn table_beside_checks(&self) -> String {
        text(&Vec::from_iter(self.beside_checks().into_iter().map(Row::of)))
    }

    /// The claims of that table.
    #[must_use]
    fn beside_checks(&self) -> Vec<&Claim> {
        self.iter()
            .filter(|it| ![Topic::Check, Topic::Reach].contains(&it.topic) || it.status() > Status::NotJudged)
            .collect()
    }

    /// The claims that runs have judged, in at most this many lines, unless more have failed. The others are among the findings.
    #[must_use]
    pub fn short_table(&self, lines: usize) -> String {
        let mut rows = Vec::from_iter(
            self.iter()
                .filter(|it| !it.is_unjudged() && (it.topic, it.status()) != (Topic::Run, Status::Held))
                .map(Row::of),
        );
        for (index, (topic, noun)) in SHARED.into_iter().enumerate() {
            let is_shared = |row: &Row<'_>| (row.claim.topic, row.claim.status()) == (topic, Status::Held);
            if let Some(first) = rows.iter().position(is_shared)
                && rows[first + 1..].iter().any(is_shared)
                && (index < 2 || rows.len() > lines)
            {
                let claims = Vec::from_iter(rows.extract_if(.., |row| is_shared(row)).map(|row| row.claim));
                rows.insert(first, Row::shared(&claims, noun));
            }
        }
        let all = rows.len();
        while all > lines && rows.len() >= lines {
            let passed =
                rows.iter().enumerate().rev().filter(|(_, row)| row.claim.status() < Status::Undecided);
            let Some((least, _)) = passed.min_by_key(|(_, row)| row.claim.topic == Topic::Objective) else {
                break;
            };
            rows.remove(least);
        }
        match all - rows.len() {
            0 => text(&rows),
            more => format!("{}\n … and {more} more have held", text(&rows)),
        }
    }
}

impl<'c> Row<'c> {
    fn of(claim: &'c Claim) -> Row<'c> {
        Row { claim, title: claim.title(), evidence: claim.evidence() }
    }

    fn shared(claims: &[&'c Claim], noun: &str) -> Row<'c> {
        let mut evidence = claims[0].name.clone();
        for claim in &claims[1..] {
            if evidence.len() + claim.name.len() > NAMES {
                evidence += ", …";
                break;
            }
            evidence = format!("{evidence}, {}", claim.name);
        }
        let exempt: u64 = claims.iter().flat_map(|it| &it.exempt).map(|it| it.count).sum();
        if exempt > 0 {
            evidence += &format!("; exempt: {}", counted(exempt, "cases"));
        }
        Row { claim: claims[0], title: format!("{} {noun}", claims.len()), evidence }
    }
}

fn text(rows: &[Row<'_>]) -> String {
    let width = rows.iter().map(|row| row.title.chars().count()).filter(|&it| it <= TITLE).max().unwrap_or(0);
    let cells = rows.iter().map(|Row { claim, title, evidence }| {
        let is_sentence = claim.note.is_some() || claim.is_unjudged() && evidence.starts_with(title);
        let (word, rest) = (
            claim.word(),
            if is_sentence { evidence.clone() } else { format!("{title:width$}  {evidence}") },
        );
        vec![word.to_owned(), rest.replace(char::is_control, " ")]
    });
    aligned(&["", ""], &Vec::from_iter(cells), 0..0).trim_start_matches('\n').to_owned()
}
