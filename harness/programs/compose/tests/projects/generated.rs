//! Generated projects mean the same in every layout, and what they mean to Compose.

use serde_json::{Value, json};
use stormglass_files::variables::Form;
use toml::Table;

use crate::dice::{Dice, seeds};
use crate::folder::Folder;
use crate::model;

fn project(seed: u64, layout: u64) -> Folder {
    model::project(&mut Dice::new(seed), &mut Dice::new(!(2 * seed + layout))).write()
}

#[test]
fn the_layout_of_a_project_does_not_change_its_meaning() {
    for seed in 0..30 {
        let [one, other] = [0, 1].map(|layout| {
            let folder = project(seed, layout);
            folder.read().unwrap_or_else(|error| panic!("seed {seed}: {error}\n{}", folder.describe())).groups
        });
        assert_eq!(differences(&one, &other), [""; 0], "seed {seed}");
    }
}

#[test]
#[ignore = "needs docker-compose: just compose-test"]
fn projects_are_read_as_compose_reads_them() {
    let (seeds, mut refused, mut wrong) =
        (seeds("STORMGLASS_COMPOSE_SEEDS", 0..1000), Vec::new(), Vec::new());
    for seed in seeds.clone() {
        let folder = project(seed, 0);
        match folder.config().map(|config| compare(&folder, &config)) {
            Ok(Ok(())) => {}
            Ok(Err(why)) if wrong.is_empty() => {
                wrong.push(format!("{}\nseed {seed}: {why}", folder.describe()));
            }
            Ok(Err(why)) => wrong.push(format!("seed {seed}: {why}")),
            Err(why) => {
                refused.push(format!("seed {seed}: {}", why.trim_end().lines().last().unwrap_or_default()));
            }
        }
    }
    let (count, list) = (refused.len(), refused.join("\n"));
    println!("{list}\nCompose has refused {count} of the projects {seeds:?}");
    assert!(wrong.is_empty(), "{}\n{} projects differ", wrong.join("\n"), wrong.len());
    assert!(count * 10 <= seeds.count(), "too few projects are valid");
}

/// Commands and variables must be those in the JSON. For all other keys, the project must mean what the JSON means as a Compose file, which has
/// only long forms, and nothing to merge or to look up.
pub(crate) fn compare(folder: &Folder, config: &str) -> Result<(), String> {
    let groups = folder.read()?.groups;
    let services = &serde_json::from_str::<Value>(config).unwrap()["services"];
    for (name, service) in services.as_object().unwrap() {
        for (theirs, ours) in [("command", "command"), ("entrypoint", "entrypoint"), ("environment", "env")] {
            let (expected, found) =
                (as_setting(&service[theirs]), json!(groups.get(name).and_then(|it| it.get(ours))));
            if found != expected {
                return Err(format!("{name}.{ours} is {found}, and not {expected}"));
            }
        }
    }
    let differences = differences(&groups, &folder.read_config(config)?.groups);
    if differences.is_empty() { Ok(()) } else { Err(differences.join("\n")) }
}

/// Compose doubles each dollar sign in its output, and a scenario doubles the braces of what looks like a placeholder.
fn as_setting(value: &Value) -> Value {
    match value {
        Value::String(text) => json!(Form::Escaped.apply(&text.replace("$$", "$"))),
        Value::Array(items) => items.iter().map(as_setting).collect(),
        Value::Object(entries) if entries.values().any(Value::is_string) => {
            entries.iter().filter(|(_, it)| it.is_string()).map(|(name, it)| (name, as_setting(it))).collect()
        }
        _ => Value::Null,
    }
}

fn differences(found: &Table, expected: &Table) -> Vec<String> {
    let mut lines = Vec::new();
    for key in found.keys().chain(expected.keys().filter(|&key| !found.contains_key(key))) {
        match (found.get(key), expected.get(key)) {
            (Some(toml::Value::Table(found)), Some(toml::Value::Table(expected))) => {
                lines.extend(differences(found, expected).iter().map(|line| format!("{key}.{line}")));
            }
            // The order of these services has no meaning.
            (Some(toml::Value::Array(found)), Some(toml::Value::Array(expected)))
                if key == "optional"
                    && found.len() == expected.len()
                    && found.iter().all(|it| expected.contains(it)) => {}
            (found, expected) if found != expected => {
                lines.push(format!("{key} is {}, and not {}", json!(found), json!(expected)));
            }
            _ => {}
        }
    }
    lines
}
