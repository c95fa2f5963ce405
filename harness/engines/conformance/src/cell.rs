//! A cell of the table: the result of one row on one engine.

use std::fmt;

use stormglass_core::random::Seed;
use stormglass_core::verdict::Verdict;
use stormglass_explore::{Case, Report, audited};
use stormglass_plan::engine::Effect;
use stormglass_plan::kind::Kind;

/// The verdict of a run, and the check that decided it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CellResult {
    /// All checks passed.
    Ok,
    /// Data was lost, but the faults exceeded what the system promises to survive.
    ExpectedLoss,
    /// This check was violated.
    Violated(String),
    /// This check could not decide.
    Unknown(String),
    /// The engine rejected the plan.
    Refused(String),
}

/// The result of one row on one engine.
#[derive(Clone, Debug, PartialEq)]
pub struct Cell {
    /// The verdict.
    pub result: CellResult,
    /// The effect of the row's fault, if the row is about a fault.
    pub effect: Option<Effect>,
    /// Additional information, such as the seed.
    pub note: String,
    /// The full text of the verdict.
    pub evidence: String,
}

impl Cell {
    /// A cell without a violation.
    #[must_use]
    pub const fn ok(note: String) -> Cell {
        Cell { result: CellResult::Ok, effect: None, note, evidence: String::new() }
    }

    /// Runs a case with this seed, and records the effect of this kind of fault.
    #[must_use]
    pub fn of(case: &Case, seed: u64, kind: Option<Kind>) -> Cell {
        match audited(case, Seed(seed)) {
            Ok(report) => Cell::from_report(&report, kind),
            Err(problem) => Cell {
                result: CellResult::Refused(problem.to_string()),
                effect: None,
                note: String::new(),
                evidence: problem.to_string(),
            },
        }
    }

    /// Creates a cell from the report of a run.
    #[must_use]
    pub fn from_report(report: &Report, kind: Option<Kind>) -> Cell {
        let check = || report.verdict.check().to_owned();
        let result = match (&report.verdict, &report.expected_loss) {
            (Verdict::Ok, None) => CellResult::Ok,
            (Verdict::Ok, Some(_)) => CellResult::ExpectedLoss,
            (Verdict::Violated(_), _) => CellResult::Violated(check()),
            (Verdict::Unknown(_), _) => CellResult::Unknown(check()),
        };
        let effect = |kind| report.effects.get(&kind).map(|(_, effect)| *effect).unwrap_or_default();
        Cell { result, effect: kind.map(effect), note: String::new(), evidence: report.verdict.to_string() }
    }

    /// Whether both engines have the same verdict, and the fault had an effect on both or on neither. The first violated check and the size of the
    /// effect may differ.
    #[must_use]
    pub fn agrees_with(&self, other: &Cell) -> bool {
        let same_result = match (&self.result, &other.result) {
            (CellResult::Violated(_), CellResult::Violated(_)) => true,
            (one, other) => one == other,
        };
        same_result && self.had_effect() == other.had_effect()
    }

    /// Whether the row's fault had an effect.
    #[must_use]
    pub fn had_effect(&self) -> bool {
        self.effect.is_some_and(|effect| !effect.is_none())
    }
}

/// `ok · 37 lost`.
impl fmt::Display for Cell {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.result {
            CellResult::Ok => f.write_str("ok")?,
            CellResult::ExpectedLoss => f.write_str("expected loss")?,
            CellResult::Violated(check) => write!(f, "violated · {check}")?,
            CellResult::Unknown(check) => write!(f, "unknown · {check}")?,
            CellResult::Refused(_) => f.write_str("refused")?,
        }
        if let Some(effect) = &self.effect {
            write!(f, " · {}", summarize(effect))?;
        }
        if self.note.is_empty() { Ok(()) } else { write!(f, " · {}", self.note) }
    }
}

/// The most important effect of a fault, in two words.
fn summarize(effect: &Effect) -> String {
    let counts = [
        (effect.downs, "down"),
        (effect.clocks, "clocks"),
        (effect.operations, "operations"),
        (effect.syncs, "syncs"),
        (effect.accesses, "accesses"),
        (effect.inputs, "waits"),
        (effect.disturbed, "disturbed"),
        (effect.dropped, "lost"),
        (effect.bytes, "bytes"),
        (effect.spared, "spared"),
    ];
    let first = counts.into_iter().find(|(count, _)| *count > 0);
    first.map_or("nothing".to_owned(), |(count, what)| format!("{count} {what}"))
}
