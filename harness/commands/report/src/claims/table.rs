//! The list of claims as a table. Claims that need no attention share a row if there is too little room.

use stormglass_core::evidence::Topic;

use super::claim::{WARNING, Weight, counted};
use super::{Claim, Claims, Status};
use crate::table::aligned;

/// A shared row names its claims in about this many characters.
const NAMES: usize = 90;
/// A longer title would push the evidence of all rows to the right, so it runs into its own evidence.
const TITLE: usize = 36;
/// The claims that share a row, in the order in which they give up their own. The first four always do.
const SHARED: [(Topic, Status, &str); 14] = [
    (Topic::Check, Status::Held, "checks"),
    (Topic::Check, Status::NotJudged, "checks without a case"),
    (Topic::Reach, Status::Held, "conditions"),
    (Topic::Reach, Status::NotJudged, "conditions never reached"),
    (Topic::Data, Status::Held, "claims about data"),
    (Topic::Fault, Status::Held, "faults and steps"),
    (Topic::Service, Status::Held, "services"),
    (Topic::Fault, Status::NotJudged, "faults without an effect"),
    (Topic::Recovery, Status::Held, "claims of recovery"),
    (Topic::Assertion, Status::Held, "assertions"),
    (Topic::Service, Status::NotJudged, "services"),
    (Topic::Recovery, Status::NotJudged, "claims of recovery"),
    (Topic::Assertion, Status::NotJudged, "assertions"),
    (Topic::Data, Status::NotJudged, "claims about data"),
];

struct Row<'c> {
    /// The first of its claims.
    claim: &'c Claim,
    title: String,
    evidence: String,
}

impl Claims {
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
    pub fn beside_checks(&self) -> Vec<&Claim> {
        self.iter()
            .filter(|it| ![Topic::Check, Topic::Reach].contains(&it.topic) || it.status() > Status::NotJudged)
            .collect()
    }

    /// All claims in at most this many lines, unless more claims have failed.
    #[must_use]
    pub fn short_table(&self, lines: usize) -> String {
        let mut rows = Vec::from_iter(
            self.iter().filter(|it| (it.topic, it.status()) != (Topic::Run, Status::Held)).map(Row::of),
        );
        for (index, (topic, status, noun)) in SHARED.into_iter().enumerate() {
            let is_shared = |row: &Row<'_>| {
                (row.claim.topic, row.claim.status()) == (topic, status)
                    && (status == Status::Held
                        || row.claim.weight
                            < if topic == Topic::Check { Weight::Notable } else { Weight::Expected })
            };
            if let Some(first) = rows.iter().position(is_shared)
                && rows[first + 1..].iter().any(is_shared)
                && (index < 4 || rows.len() > lines)
            {
                let claims = Vec::from_iter(rows.extract_if(.., |row| is_shared(row)).map(|row| row.claim));
                rows.insert(first, Row::shared(&claims, noun));
            }
        }
        let (all, mut unjudged) = (rows.len(), 0);
        while all > lines && rows.len() >= lines {
            let passed =
                rows.iter().enumerate().rev().filter(|(_, row)| row.claim.status() < Status::Undecided);
            let rank = |it: &Claim| (it.topic == Topic::Objective, it.is_unjudged().then_some(it.weight));
            let Some((least, _)) = passed.min_by_key(|(_, row)| rank(row.claim)) else { break };
            unjudged += usize::from(rows.remove(least).claim.is_unjudged());
        }
        match all - rows.len() {
            0 => text(&rows),
            more => format!(
                "{}\n … and {more} more: {} held, {unjudged} not judged",
                text(&rows),
                more - unjudged
            ),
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
        // A sentence that stands alone may begin with what the row says already.
        let evidence = evidence.strip_prefix(&format!("{title} was {}: ", claim.word())).unwrap_or(evidence);
        let (word, rest) = match &title[..] {
            WARNING if claim.topic == Topic::Run => (WARNING, evidence.to_owned()),
            _ if claim.is_unjudged() && evidence.starts_with(title) => (claim.word(), evidence.to_owned()),
            _ => (claim.word(), format!("{title:width$}  {evidence}")),
        };
        vec![word.to_owned(), rest.replace(char::is_control, " ")]
    });
    aligned(&["", ""], &Vec::from_iter(cells), 0..0).trim_start_matches('\n').to_owned()
}
