//! `list settings`: the keys of `[params]`, with their meanings, defaults and ranges.
//!
//! A setting inside a table has a dotted name, such as `store.page-size`. An optional table, such as `breaker`, has no default; the defaults of its keys apply once a file sets it.
//!
//! With `--json`, each line is an object with these fields:
//!
//! | field | content |
//! |---|---|
//! | `system`, `name`, `type`, `description` | text |
//! | `default` | the value, or null if there is none |
//! | `range` | the range in storms as text, or null |
//! | `values` | for a choice, the `toml` and the `description` of each value |

use serde_json::json;
use stormglass_explore::Subject;
use stormglass_files::settings::Setting;
use stormglass_report::columns;

use crate::system_settings::described;

/// A table for each system. The values of a choice have rows of their own.
pub(super) fn tables(subjects: &[&Subject]) -> String {
    subjects.iter().map(|&subject| table(subject)).collect::<Vec<_>>().join("\n\n")
}

/// A line for each setting.
pub(super) fn json(subjects: &[&Subject]) -> String {
    let mut lines = Vec::new();
    for &subject in subjects {
        for setting in described(subject).iter().flat_map(Setting::flattened) {
            let mut line = json!(setting);
            line["system"] = subject.name.into();
            line["range"] = range(subject, setting).into();
            lines.push(line.to_string());
        }
    }
    lines.join("\n")
}

fn table(subject: &Subject) -> String {
    let mut rows = Vec::new();
    for setting in described(subject).iter().flat_map(Setting::flattened) {
        let Setting { name, unit, default, description, values, .. } = setting.clone();
        let default = default.filter(|_| !setting.is_group()).map(|value| value.to_string());
        rows.push([
            name,
            unit,
            default.unwrap_or_default(),
            range(subject, setting).unwrap_or_default(),
            description,
        ]);
        for value in values {
            rows.push([
                format!("  {}", value.toml),
                String::new(),
                String::new(),
                String::new(),
                value.description,
            ]);
        }
    }
    if rows.is_empty() {
        return format!("{} has no settings", subject.name);
    }
    columns([&format!("setting of {}", subject.name), "type", "default", "range in storms", "meaning"], rows)
}

fn range(subject: &Subject, setting: &Setting) -> Option<String> {
    let drawn = subject.drawn_settings().into_iter().find(|drawn| drawn.name == setting.name)?;
    Some(drawn.range.to_string())
}
