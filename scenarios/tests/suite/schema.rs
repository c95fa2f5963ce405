//! Editors find the schema of scenario files, and it matches the Rust types.

use stormglass_files::schema;
use stormglass_scenarios::library;

/// The schema file is the output of `stormglass schema`. Update it with `just schema`.
#[test]
fn the_schema_file_is_up_to_date() {
    let file = library().folder().join(schema::FILE);
    let text = std::fs::read_to_string(file).unwrap();
    let (current, _) = crate::support::stormglass(&["schema"]).unwrap();
    assert!(text == current, "the schema has changed: update its file with `just schema`");
}

/// Editors use the schema for every shipped scenario.
#[test]
fn every_scenario_names_the_schema_in_its_first_line() {
    for name in [library().names().unwrap(), library().skipped()].concat() {
        let text = std::fs::read_to_string(library().folder().join(format!("{name}.toml"))).unwrap();
        let line = schema::line(name.matches('/').count());
        assert_eq!(text.lines().next(), Some(&line[..]), "{name}");
    }
}
