//! What a sweep must mention about a try, even if that has passed.

use stormglass_core::coverage::Coverage;
use stormglass_plan::diagnosis::BeyondPromise;

use super::{KNOWN, Report, WARNED};

/// The warnings, known failures and failures beyond the promise of one or more runs.
#[derive(Clone, Default)]
pub(crate) struct Remarks {
    excused: Vec<(String, Coverage)>,
    beyond_promise: Vec<(String, BeyondPromise)>,
}

impl Remarks {
    pub(crate) fn of(report: &Report) -> Remarks {
        let excused =
            report.counts.cases.iter().filter(|(_, it)| [KNOWN, WARNED].contains(&it.of) && it.excused > 0);
        Remarks {
            excused: excused.map(|(name, it)| (name.clone(), Coverage::new(it.of, 0, it.excused))).collect(),
            beyond_promise: report.beyond_promise.clone(),
        }
    }

    pub(crate) fn add(&mut self, other: Remarks) {
        self.excused.extend(other.excused);
        self.beyond_promise.extend(other.beyond_promise);
    }

    /// Adds those that the report lacks, so that each counts once for its seed.
    pub(crate) fn add_to(self, report: &mut Report) {
        for (name, cases) in self.excused {
            if !report.counts.cases_of(&name).any(|own| own.of == cases.of && own.excused > 0) {
                report.counts.cases.push((name, cases));
            }
        }
        for (kind, failure) in self.beyond_promise {
            if report.beyond_promise.iter().all(|(own, _)| *own != kind) {
                report.beyond_promise.push((kind, failure));
            }
        }
    }
}
