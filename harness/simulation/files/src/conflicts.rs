//! Shows each conflict of a system's settings at its own key.

use stormglass_plan::parser_messages::conflicts;
use stormglass_plan::problem::Problem;
use toml::Value;

use crate::diagnostic::Diagnostics;
use crate::source::{Source, Step, steps};

impl Source {
    /// As [`Source::diagnose`], but each conflict of settings is an error of its own. It is shown at the first of its settings that the
    /// file has.
    #[must_use]
    pub fn diagnose_each(&self, problem: &Problem) -> Diagnostics {
        let root = self.parse::<Value>().ok();
        let each = conflicts(problem).into_iter().map(|conflict| {
            let key = root.as_ref().and_then(|root| written_setting(root, &conflict));
            self.diagnose(&Problem { path: key.unwrap_or(conflict.path), ..conflict })
        });
        Diagnostics::new(each.collect())
    }
}

/// The path of the first setting that a conflict names in backquotes, and that is in the file.
fn written_setting(root: &Value, conflict: &Problem) -> Option<String> {
    if !conflict.message.starts_with('`') || !steps(&conflict.path).contains(&Step::Key("params")) {
        return None;
    }
    let names = conflict.message.split('`').skip(1).step_by(2).filter_map(|text| text.split(' ').next());
    names.map(|name| format!("{}.{name}", conflict.path)).find(|path| {
        let value = steps(path).into_iter().try_fold(root, |value, step| match step {
            Step::Key(key) => value.get(key),
            Step::Index(index) => value.get(index),
        });
        value.is_some()
    })
}
