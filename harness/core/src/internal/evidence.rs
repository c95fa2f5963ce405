//! What one run has shown about a claim of its scenario. Evidence travels as figures, so sweeps and fleets add it up.

use serde::Serialize;

use crate::figure::{Figure, Key};

/// The claim that every client is served after the faults. Its cases are runs.
pub const EACH_CLIENT: &str = "each client after the faults";

/// What a claim is about. Reports list claims in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Topic {
    /// A bound on a measure, or a promised time.
    Objective,
    /// An assertion of a program.
    Assertion,
    /// A kind of operation, or each client, is served after the faults.
    Recovery,
    /// Reads show whether a fault has lost earlier writes.
    Data,
    /// A group of programs runs at the end, or has finished.
    Service,
    /// A fault, or a step of an operator, happens.
    Fault,
    /// A role moves to another node.
    Failover,
    /// A check of the system holds.
    Check,
    /// The conditions and points of the system are reached.
    Reach,
    /// Anything else that limits what the runs have tested.
    Run,
}

/// What the value of the figure counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Finding {
    /// Cases in which the claim would have failed if it were false.
    Judged,
    /// Cases about which the scenario claims nothing.
    Exempt,
    /// Cases that could not be judged. A sweep with only such cases is undecided.
    Lacking,
    /// The run has violated the claim. The value is its seed.
    Violated,
    /// The run is undecided because of the claim. The value is its seed.
    Undecided,
    /// A step of an operator has changed a node. The value is the time, in nanoseconds.
    Moment,
}

/// The key of a figure with evidence.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Evidence<'n> {
    pub topic: Topic,
    pub claim: &'n str,
    pub finding: Finding,
    /// What the cases are, in the plural. It names the reason if they are not judged. Users' text belongs in `claim`.
    pub cases: &'n str,
}

const PREFIX: &str = "evidence|";
const TOPICS: [(Topic, &str); 10] = [
    (Topic::Objective, "objective"),
    (Topic::Assertion, "assertion"),
    (Topic::Recovery, "recovery"),
    (Topic::Data, "data"),
    (Topic::Service, "service"),
    (Topic::Fault, "fault"),
    (Topic::Failover, "failover"),
    (Topic::Check, "check"),
    (Topic::Reach, "reach"),
    (Topic::Run, "run"),
];
const FINDINGS: [(Finding, &str); 6] = [
    (Finding::Judged, "judged"),
    (Finding::Exempt, "exempt"),
    (Finding::Lacking, "lacking"),
    (Finding::Violated, "violated"),
    (Finding::Undecided, "undecided"),
    (Finding::Moment, "moment"),
];

impl<'n> Evidence<'n> {
    /// The evidence in the figure with this name.
    #[must_use]
    pub fn of(name: &'n str) -> Option<Evidence<'n>> {
        let mut parts = name.strip_prefix(PREFIX)?.splitn(4, '|');
        let (topic, finding) = (parts.next()?, parts.next()?);
        Some(Evidence {
            topic: TOPICS.iter().find(|it| it.1 == topic)?.0,
            finding: FINDINGS.iter().find(|it| it.1 == finding)?.0,
            cases: parts.next()?,
            claim: parts.next()?,
        })
    }

    pub(crate) fn name(self) -> String {
        let (topic, finding) = (TOPICS[self.topic as usize].1, FINDINGS[self.finding as usize].1);
        [PREFIX, topic, "|", finding, "|", self.cases, "|", self.claim].concat()
    }
}

/// Adds evidence about one claim to the figures of a run.
pub struct Witness<'w> {
    topic: Topic,
    claim: &'w str,
    figures: &'w mut Vec<Figure>,
}

impl Topic {
    /// The claim of this topic with this name.
    pub const fn claim<'w>(self, claim: &'w str, figures: &'w mut Vec<Figure>) -> Witness<'w> {
        Witness { topic: self, claim, figures }
    }
}

impl Witness<'_> {
    /// Also a count of zero is recorded, so that the claim is listed.
    pub fn judged(&mut self, count: usize, cases: &str) -> &mut Self {
        self.add(Finding::Judged, count as u64, cases)
    }

    pub fn exempt(&mut self, count: usize, cases: &str) -> &mut Self {
        if count > 0 { self.add(Finding::Exempt, count as u64, cases) } else { self }
    }

    pub fn lacking(&mut self, count: usize, cases: &str) -> &mut Self {
        if count > 0 { self.add(Finding::Lacking, count as u64, cases) } else { self }
    }

    /// Counts the cases. If there are none, the run is one of these `runs`.
    pub fn judged_or(&mut self, count: usize, cases: &str, runs: &str) -> &mut Self {
        self.judged(count, cases).lacking((count == 0).into(), runs)
    }

    pub fn add(&mut self, finding: Finding, value: u64, cases: &str) -> &mut Self {
        let evidence = Evidence { topic: self.topic, claim: self.claim, finding, cases };
        self.figures.push(Figure::keyed(Key::Evidence(evidence), value as f64));
        self
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn evidence_is_read_from_its_name() {
        for (topic, _) in TOPICS {
            for (finding, _) in FINDINGS {
                let key = Key::Evidence(Evidence { topic, claim: "a|b: c judged", finding, cases: "runs" });
                assert_eq!(Key::of(&key.name()), key);
            }
        }
    }
}
