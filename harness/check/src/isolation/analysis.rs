//! The result of the analysis of a history: its anomalies, the levels that they violate, and the verdict for a level.

use stormglass_core::history::OperationId;
use stormglass_core::time::Time;
use stormglass_core::verdict::{Verdict, Violation};

use super::anomaly::Anomaly;
use super::level::Level;

/// The name of this check in verdicts.
const CHECK: &str = "isolation";

/// An anomaly of a history, with its proof.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// The anomaly.
    pub anomaly: Anomaly,
    /// The number of instances. Cycles are not counted; only the shortest one is searched.
    pub count: usize,
    /// The transactions of one instance. The reasons call them T1, T2 … in this order.
    pub transactions: Vec<OperationId>,
    /// One line for each of these transactions: its operations and results.
    pub named: Vec<String>,
    /// Why they cannot all have happened, one sentence each. The last one ends in a contradiction.
    pub reasons: Vec<String>,
    /// The time at which the last of them completed. From then on the anomaly is certain.
    pub at: Option<Time>,
}

/// A question that the analysis could not answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Undecided {
    /// The levels that may or may not be satisfied.
    pub levels: Vec<Level>,
    /// Why the analysis could not decide.
    pub reason: String,
}

/// The isolation analysis of a history.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Analysis {
    /// The anomalies, each kind once, most severe first.
    pub findings: Vec<Finding>,
    /// The questions that could not be answered.
    pub undecided: Vec<Undecided>,
}

impl Analysis {
    /// The result if the history cannot be analysed.
    pub(crate) fn impossible(reason: String) -> Analysis {
        Analysis { findings: Vec::new(), undecided: vec![Undecided { levels: Level::ALL.to_vec(), reason }] }
    }

    /// The most severe anomaly that `level` forbids.
    #[must_use]
    pub fn worst_violation(&self, level: Level) -> Option<&Finding> {
        self.findings.iter().find(|finding| level.forbids(finding.anomaly))
    }

    /// The levels that the history violates, from weak to strong.
    #[must_use]
    pub fn ruled_out(&self) -> Vec<Level> {
        Level::ALL.into_iter().filter(|&level| self.worst_violation(level).is_some()).collect()
    }

    /// The weakest violated levels. Every other violated level implies one of these.
    #[must_use]
    pub fn weakest_ruled_out(&self) -> Vec<Level> {
        let out = self.ruled_out();
        let is_weakest = |&level: &Level| !out.iter().any(|&other| other != level && level.implies(other));
        out.iter().copied().filter(is_weakest).collect()
    }

    /// The strongest levels that are not violated. Each other such level is implied by one of these.
    #[must_use]
    pub fn strongest_possible(&self) -> Vec<Level> {
        let possible: Vec<Level> =
            Level::ALL.into_iter().filter(|&level| self.worst_violation(level).is_none()).collect();
        let is_strongest =
            |&level: &Level| !possible.iter().any(|&other| other != level && other.implies(level));
        possible.iter().copied().filter(is_strongest).collect()
    }

    /// The verdict for `level`.
    pub fn verdict(&self, level: Level) -> Verdict {
        if let Some(finding) = self.worst_violation(level) {
            return self.violation(level, finding).into();
        }
        match self.undecided.iter().find(|undecided| undecided.levels.contains(&level)) {
            Some(undecided) => Verdict::unknown(CHECK, format!("{level}: {}", undecided.reason)),
            None => Verdict::Ok,
        }
    }

    fn violation(&self, level: Level, finding: &Finding) -> Violation {
        let Finding { anomaly, count, transactions, named, reasons, at } = finding;
        let times = match count {
            1 => String::new(),
            count => format!(" ({count} times)"),
        };
        let summary = format!("{anomaly}: {}{times}, which {level} forbids", anomaly.meaning());
        let mut operations = transactions.clone();
        operations.sort_unstable();
        operations.dedup();
        let mut evidence: Vec<String> = named.iter().chain(reasons).cloned().collect();
        let others: Vec<String> = self
            .findings
            .iter()
            .filter(|other| other.anomaly != *anomaly)
            .map(|other| other.anomaly.to_string())
            .collect();
        if !others.is_empty() {
            evidence.push(format!("the history also shows {}", others.join(", ")));
        }
        let strongest: Vec<&str> = self.strongest_possible().into_iter().map(Level::name).collect();
        evidence.push(match strongest.is_empty() {
            true => "every level is ruled out".to_owned(),
            false => format!("the strongest levels that are not ruled out: {}", strongest.join(", ")),
        });
        Violation {
            subject: Some(anomaly.to_string()),
            at: *at,
            operations,
            evidence,
            ..Violation::new(CHECK, summary)
        }
    }
}
