//! Checks the modes of a scenario.

use crate::problem::Problem;
use crate::scenario::Scenario;

impl Scenario {
    /// Places a problem of a fault or change that follows those of the scenario in the mode at `path`. `None` for all other problems.
    #[doc(hidden)]
    #[must_use]
    pub fn in_mode(&self, path: &str, problem: &Problem) -> Option<Problem> {
        let ((list, rest), own) = (problem.path.split_once('[')?, self.params.get("change"));
        let (list, written) = match list {
            "fault" => (list, self.faults.len()),
            "change" | "params.change" => {
                ("change", self.changes.steps.len() + own.and_then(|it| it.as_array()).map_or(0, Vec::len))
            }
            _ => return None,
        };
        let (index, rest) = rest.split_once(']')?;
        let index = index.parse::<usize>().ok()?.checked_sub(written)?;
        Some(Problem { path: format!("{path}.{list}[{index}]{rest}"), ..problem.clone() })
    }

    pub(super) fn check_modes(&self, problems: &mut Vec<Problem>) {
        for (group, modes) in &self.modes {
            if modes.is_empty() {
                let problem = Problem::new(format!("modes.{group}"), "this group has no modes");
                problems
                    .push(problem.expected("modes such as `off = {}` and `on = { params.cache = true }`"));
            }
            for (name, mode) in modes {
                let path = format!("modes.{group}.{name}");

                if mode.weight == 0 {
                    let problem =
                        Problem::new(format!("{path}.weight"), "a mode without weight is never drawn");
                    problems.push(problem.expected("at least 1"));
                }
                let kinds = self.nemesis.as_ref().map(|nemesis| nemesis.kinds(self.features()));
                if kinds.is_some_and(|kinds| {
                    !kinds.is_empty() && kinds.iter().all(|kind| mode.except.contains(kind))
                }) {
                    let problem = Problem::new(
                        format!("{path}.except"),
                        "this mode leaves no kind of fault to draw from",
                    );
                    problems.push(problem.help("allow a kind here, or add one to the nemesis"));
                }
                let end = self.phases.timeline().end;
                if let Some(index) = mode.change.iter().position(|change| change.at >= end) {
                    let problem =
                        Problem::new(format!("{path}.change[{index}].at"), format!("the run ends at {end}"));
                    problems.push(problem.help("choose an earlier time, or lengthen `phases.chaos`"));
                }
                if mode.has_steps() {
                    let found = self.with_steps_of(mode).problems().into_iter();
                    problems.extend(found.filter_map(|problem| self.in_mode(&path, &problem)));
                }
                if let Some(clocks) = mode.clocks {
                    super::scenario::check_clocks(&format!("{path}.clocks"), clocks, problems);
                }
            }
        }
    }
}
