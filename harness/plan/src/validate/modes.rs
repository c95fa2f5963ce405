//! Checks the modes of a scenario.

use crate::problem::Problem;
use crate::scenario::OpenScenario;

impl OpenScenario {
    pub(super) fn check_modes(&self, problems: &mut Vec<Problem>) {
        for (group, modes) in &self.modes {
            if modes.is_empty() {
                let problem = Problem::new(format!("modes.{group}"), "this group has no modes");
                problems
                    .push(problem.expected("modes such as `off = {}` and `on = { params.cache = true }`"));
            }
            for (name, mode) in modes {
                let path = format!("modes.{group}.{name}");
                let misuse = crate::configure::check_settings(&mode.params).err();
                problems.extend(
                    misuse.map(|problem| Problem { path: format!("{path}.{}", problem.path), ..problem }),
                );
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
                if let Some(clocks) = mode.clocks {
                    super::scenario::check_clocks(&format!("{path}.clocks"), clocks, problems);
                }
            }
        }
    }
}
