//! Invalid scenario files.

use std::path::Path;

use stormglass_files::Source;

/// `just schema-check` passes the same files to a tool that only knows the schema.
#[test]
fn every_invalid_scenario_is_rejected_with_its_place() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/wrong_scenarios");
    let mut seen = 0;
    for entry in std::fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        let source = Source::open(&path).unwrap_or_else(|errors| panic!("{errors}"));
        let error = match source.scenario(&["raft"]) {
            Ok(_) => panic!("{} is accepted", path.display()),
            Err(errors) => errors.to_string(),
        };
        let place = format!("{}:", path.file_name().unwrap().to_str().unwrap());
        assert!(error.contains(&place), "{error}");
        seen += 1;
    }
    assert!(seen > 15, "{seen}");
}
