//! What a sweep must mention about a try, even if that has passed.

use stormglass_core::coverage::Coverage;
use stormglass_core::finding::{Note, Showing, Sign};
use stormglass_plan::diagnosis::BeyondPromise;

use super::{KNOWN, Report};

/// The notes, known failures and failures beyond the promise of one or more runs.
#[derive(Clone, Default)]
pub(crate) struct Remarks {
    excused: Vec<(String, Coverage)>,
    notes: Vec<(Note, Showing)>,
    beyond_promise: Vec<(String, BeyondPromise)>,
}

impl Remarks {
    pub(crate) fn of(report: &Report) -> Remarks {
        let excused = report.counts.cases.iter().filter(|(_, it)| it.of == KNOWN && it.excused > 0);
        let seen = report.counts.notes.iter().filter_map(|(note, showing)| match showing {
            Showing::Seen(seed) if note.sign != Sign::Errors => {
                Some((note.clone(), Showing::Seen(seed.or(Some(report.seed.0)))))
            }
            _ => None,
        });
        Remarks {
            notes: seen.collect(),
            excused: excused.map(|(name, it)| (name.clone(), Coverage::new(it.of, 0, it.excused))).collect(),
            beyond_promise: report.beyond_promise.clone(),
        }
    }

    pub(crate) fn add(&mut self, other: Remarks) {
        self.excused.extend(other.excused);
        self.notes.extend(other.notes);
        self.beyond_promise.extend(other.beyond_promise);
    }

    /// Adds those that the report lacks, so that each counts once for its seed.
    pub(crate) fn add_to(self, report: &mut Report) {
        for (name, cases) in self.excused {
            if !report.counts.cases_of(&name).any(|own| own.of == cases.of && own.excused > 0) {
                report.counts.cases.push((name, cases));
            }
        }
        for (note, showing) in self.notes {
            if report.counts.notes.iter().all(|(own, _)| *own != note) {
                report.counts.notes.push((note, showing));
            }
        }
        for (kind, failure) in self.beyond_promise {
            if report.beyond_promise.iter().all(|(own, _)| *own != kind) {
                report.beyond_promise.push((kind, failure));
            }
        }
    }
}
