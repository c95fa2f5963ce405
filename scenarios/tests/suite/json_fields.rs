//! The reference of JSON has every field that the command prints, with its type.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::process::Command;

use serde_json::Value;

use crate::mentions::{between, code_of, read};

const PAGE: &str = "docs/reference/json.md";

/// For each section by its anchor, the type of each field.
struct Reference(BTreeMap<String, BTreeMap<String, String>>);

impl Reference {
    fn read() -> Reference {
        let page = read(PAGE);
        let tables = page.split("\n##").filter_map(|section| {
            let (title, text) = section.split_once('\n')?;
            let rows = text.split_once("| field | type |")?.1.lines().filter(|line| line.starts_with("| `"));
            let fields = rows.flat_map(|row| {
                let cells = Vec::from_iter(row.split('|'));
                let kind = cells[2];
                between('`', cells[1]).map(move |field| (field.to_owned(), kind.to_owned()))
            });
            Some((title.trim_start_matches(['#', ' ']).to_lowercase().replace(' ', "-"), fields.collect()))
        });
        Reference(tables.collect())
    }

    fn check(&self, value: &Value, section: &str, path: &str) {
        let fields = &self.0[section];
        let has_inner = |path: &str| {
            fields.keys().any(|it| it.strip_prefix(path).is_some_and(|rest| rest.starts_with(['.', '['])))
        };
        let kind = fields.get(path).map_or("", String::as_str);
        let word = match value {
            Value::Object(_) if let Some((_, link)) = kind.split_once("](#") => {
                return self.check(value, link.split(')').next().unwrap(), "");
            }
            Value::Object(entries) if path.is_empty() || has_inner(path) => {
                for (key, value) in entries {
                    let paths =
                        [key, "*"].map(|key| format!("{path}.{key}").trim_start_matches('.').to_owned());
                    let known = paths.iter().find(|it| fields.contains_key(*it) || has_inner(it));
                    self.check(value, section, known.unwrap_or(&paths[0]));
                }
                return;
            }
            Value::Array(items) if has_inner(path) => {
                return items.iter().for_each(|item| self.check(item, section, &format!("{path}[]")));
            }
            Value::Object(_) => "object",
            Value::Array(_) => "list",
            Value::String(_) => "string",
            Value::Number(_) => "number",
            Value::Bool(_) => "boolean",
            Value::Null => "null",
        };
        assert!(kind.contains(word) || kind.contains("any"), "{PAGE}#{section} lacks `{path}` as {word}");
    }
}

#[test]
fn the_output_of_each_command_has_the_documented_fields_and_types() {
    let (reference, folder) = (Reference::read(), tempfile::tempdir().unwrap());
    let history = "0 :invoke :write 1\n0 :ok :write 1\n1 :invoke :read nil\n1 :ok :read 2\n";
    fs::write(folder.path().join("history.txt"), history).unwrap();
    let stale = "raft/bug-read-local-leader --seeds 135..136";
    for (section, line) in [
        ("sweep", &format!("run {stale} --set expect=ok --no-shrink --availability --format json")[..]),
        ("sweep", &format!("run {stale} --no-shrink --format json")),
        ("sweep", "run raft/storm --seeds 1 --set limits.events=300 --format json"),
        ("sweep", "run deployment/region-loss --seeds 1 --format json"),
        ("variant", &format!("compare {stale} --set expect=ok --vary cluster.nodes=3,5 --format json")),
        ("event", "replay raft/storm --seed 0 --set limits.events=300 --format json"),
        ("history", "check history.txt --model kv --json"),
        ("downtime", "model downtime deployment/region-loss=2/y --seeds 2 --objective 99% --format json"),
        ("setting", "list settings raft --json"),
    ] {
        let mut command = Command::new(env!("CARGO_BIN_EXE_stormglass"));
        let output = command.args(line.split(' ')).current_dir(&folder).env_clear().output().unwrap();
        assert!(!output.stdout.is_empty(), "{line}: {output:?}");
        for value in serde_json::Deserializer::from_slice(&output.stdout).into_iter() {
            reference.check(&value.unwrap(), section, "");
        }
    }
}

/// Some fields appear only in rare or costly runs, so this test reads their names from the code.
#[test]
fn the_documented_names_are_those_in_the_code() {
    let macros = [
        "commands/report/src/sweeps/lines.rs",
        "commands/report/src/comparison/json.rs",
        "commands/report/src/resilience/json.rs",
        "commands/report/src/figures_json.rs",
        "commands/report/src/claims/claim.rs",
        "commands/cli/src/commands/check/page.rs",
        "commands/cli/src/commands/list/settings.rs",
        "commands/cli/src/commands/model/downtime/estimate.rs",
    ];
    let structs = [
        ("commands/report/src/sweeps/lines.rs", "Line Beyond"),
        ("commands/report/src/findings.rs", "Finding"),
        ("commands/report/src/summary.rs", "Summary FailureKind Found"),
        ("commands/report/src/traces/lines.rs", "Line"),
        ("commands/report/src/claims/claim.rs", "Cases"),
        ("commands/report/src/code.rs", "Code"),
        ("commands/report/src/coverage.rs", "Counts"),
        ("commands/report/src/figures.rs", "Statistics"),
        ("commands/report/src/totals.rs", "BeyondGroup"),
        ("commands/report/src/reach.rs", "Reached"),
        ("simulation/explore/src/identity.rs", "Signature"),
        ("simulation/explore/src/report/search_counts.rs", "SearchCounts Level"),
        ("simulation/files/src/settings.rs", "Setting Choice"),
        ("simulation/plan/src/effect.rs", "Effect"),
        ("simulation/plan/src/diagnosis.rs", "Needs BeyondPromise"),
        ("foundation/core/src/trace.rs", "Record"),
        ("foundation/core/src/verdict.rs", "Violation Undecided"),
    ];
    let code = |file: &str| code_of(&read(&format!("harness/{file}")));
    // These belong to a `Duration` of the standard library.
    let mut names = BTreeSet::from(["secs", "nanos"].map(String::from));
    for code in macros.map(code) {
        let keys = code.match_indices("\": ").chain(code.match_indices("\"] = "));
        names.extend(keys.map(|(end, _)| code[..end].rsplit('"').next().unwrap().to_owned()));
    }
    for (file, all) in structs {
        names.extend(all.split(' ').flat_map(|name| fields_of(name, &code(file))));
    }
    // Only the files of fleets and hunts have the totals, and none has the details.
    names.retain(|name| !["totals", "details"].contains(&&name[..]));
    let reference = Reference::read();
    let parts =
        reference.0.values().flat_map(BTreeMap::keys).flat_map(|path| path.split(['.', '[', ']', '*']));
    let documented = BTreeSet::from_iter(parts.filter(|part| !part.is_empty()).map(String::from));
    assert_eq!(Vec::from_iter(names.symmetric_difference(&documented)), [""; 0]);
}

/// The names that the fields of a struct have in JSON.
fn fields_of(name: &str, code: &str) -> Vec<String> {
    let body = [' ', '<'].iter().find_map(|end| code.split_once(&format!("struct {name}{end}")));
    let lines = body.expect(name).1.lines().skip(1).take_while(|line| *line != "}");
    let (mut fields, mut attribute) = (Vec::new(), "");
    for line in lines {
        match (line.starts_with('#'), std::mem::take(&mut attribute)) {
            (true, _) => attribute = line,
            (false, "#[serde(skip)]" | "#[serde(flatten)]") => {}
            (false, attribute) => {
                let own = line.split(':').next().unwrap().rsplit(' ').next().unwrap();
                let renamed = attribute.split_once("rename = ").and_then(|it| between('"', it.1).next());
                fields.push(renamed.unwrap_or(own).replace('_', "-"));
            }
        }
    }
    fields
}

#[test]
fn every_command_that_prints_json_is_listed() {
    let (page, commands) = (read(PAGE), read("docs/reference/commands.md"));
    let prints_json = |help: &&str| help.contains("One JSON object") || help.contains("  --json");
    let names =
        commands.split("\n## stormglass ").skip(1).filter(prints_json).filter_map(|it| it.lines().next());
    let (listed, missing): (Vec<_>, Vec<_>) = names.partition(|name| page.contains(&format!("`{name} ")));
    assert!(missing.is_empty() && !listed.is_empty(), "{PAGE} lacks {missing:?}");
}
