//! A problem that a check found, and how several problems become one verdict.

use stormglass_core::history::{Moment, Operation, OperationId};
use stormglass_core::numbered::{sort_by_number, sort_indexes, sort_pairs};
use stormglass_core::verdict::{Verdict, Violation};

/// One violation of a property.
#[derive(Clone, Debug, Default)]
pub(super) struct Finding {
    /// One sentence.
    pub(super) summary: String,
    /// The object that it is about, such as a key.
    pub(super) subject: Option<String>,
    /// When it became certain.
    pub(super) at: Option<Moment>,
    /// The operations that prove it, by number.
    pub(super) operations: Vec<usize>,
    /// More lines of evidence.
    pub(super) evidence: Vec<String>,
}

/// Findings beyond this number are only counted.
const SHOWN: usize = 5;

impl Finding {
    pub(super) fn new(summary: impl Into<String>) -> Finding {
        Finding { summary: summary.into(), ..Finding::default() }
    }

    pub(super) fn about(self, subject: impl Into<String>) -> Finding {
        Finding { subject: Some(subject.into()), ..self }
    }

    pub(super) fn at(self, at: Option<Moment>) -> Finding {
        Finding { at, ..self }
    }

    pub(super) fn by(self, operations: impl IntoIterator<Item = usize>) -> Finding {
        Finding { operations: operations.into_iter().collect(), ..self }
    }

    pub(super) fn with(self, evidence: Vec<String>) -> Finding {
        Finding { evidence, ..self }
    }
}

/// Returns a violation for the finding that became certain first, with the others as evidence. Without findings:
/// unknown if there is a reason for it, otherwise ok.
pub(super) fn verdict(check: &str, mut findings: Vec<Finding>, unknown: Option<String>) -> Verdict {
    // Findings without a time come last; the sort is stable.
    sort_by_number(&mut findings, |finding| finding.at.map_or(u64::MAX, |at| at.rank));
    let mut findings = findings.into_iter();
    let Some(first) = findings.next() else {
        return unknown.map_or(Verdict::Ok, |reason| Verdict::unknown(check, reason));
    };
    let mut violation = Violation::new(check, first.summary);
    violation.subject = first.subject;
    violation.at = first.at.map(|at| at.at);
    let mut operations = first.operations;
    sort_indexes(&mut operations);
    violation.operations = operations.into_iter().map(OperationId).collect();
    violation.evidence = first.evidence;
    let others: Vec<Finding> = findings.collect();
    violation.evidence.extend(others.iter().take(SHOWN).map(|other| format!("also: {}", other.summary)));
    if others.len() > SHOWN {
        violation.evidence.push(format!("and {} more", others.len() - SHOWN));
    }
    violation.into()
}

/// The invocations and completions of operations in real-time order: the rank of each, and the operation's index.
pub(super) fn moments<O, R>(operations: &[Operation<O, R>]) -> Vec<(u64, usize)> {
    let mut moments = Vec::with_capacity(2 * operations.len());
    for (index, one) in operations.iter().enumerate() {
        moments.push((one.invoked.rank, index));
        if let Some(completed) = one.completed {
            moments.push((completed.rank, index));
        }
    }
    sort_pairs(&mut moments);
    moments
}

/// The first few items, separated by commas.
pub(super) fn first_few<T: std::fmt::Display>(things: &[T]) -> String {
    let shown: Vec<String> = things.iter().take(8).map(ToString::to_string).collect();
    match things.len() - shown.len() {
        0 => shown.join(", "),
        more => format!("{} and {more} more", shown.join(", ")),
    }
}
