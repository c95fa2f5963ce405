//! Tests of `run` and `bugs` with the availability model, the only system that needs no other crate.

use std::fs;

use stormglass_cli::exit::ExitStatus;
use stormglass_cli::{App, Library};
use stormglass_explore::Registry;
use stormglass_regions::AvailabilityModel;

/// The output of a command that has two scenarios: one must pass, and one must find its planted bug.
fn output(arguments: &[&str]) -> String {
    let folder = tempfile::tempdir().unwrap();
    fs::create_dir(folder.path().join("regions")).unwrap();
    let scenario = "about = \"The formula is correct.\"\nsystem = \"regions\"\nseeds = 3\n\
        params = { mtbf = \"100h\", mttr = \"20h\", structure = \"2-of-3\", years = 100 }\n";
    let bug = "bug = \"complement\"\nexpect = { violated-by = [\"agrees\"] }\n";
    for (name, text) in [("storm", ""), ("bug-complement", bug)] {
        let text = format!("name = \"regions/{name}\"\n{text}{scenario}");
        fs::write(folder.path().join(format!("regions/{name}.toml")), text).unwrap();
    }
    let mut out = Vec::new();
    let app = App::new(Registry::new().with(AvailabilityModel), Library::in_folder(folder.path()));
    let status = app.call([&["stormglass"], arguments].concat(), &mut out).unwrap();
    let text = String::from_utf8(out).unwrap();
    assert_eq!(status, ExitStatus::Ok, "{text}");
    text
}

#[test]
fn all_scenarios_are_summarized_by_system() {
    insta::assert_snapshot!(output(&["run"]), @"
    Testing 1 system under random faults: 1 scenario must pass, and 1 must find a planted bug.
    `run --all` runs up to ten times as many seeds.

     systems  passed      bugs found    runs  operations   faults
     regions  1 of 1      1 of 1           4           0        0

    2 scenarios, 4 runs, 0 s of virtual time; planted bugs found: 1 of 1; everything as expected
    ");
    let all = output(&["run", "--all"]);
    assert!(all.contains("\n regions/bug-complement  complement"), "{all}");
}

#[test]
fn named_scenarios_have_a_row_each() {
    insta::assert_snapshot!(output(&["run", "regions"]), @"
    claims of regions/storm
     held  agrees  65440 failures of regions
     `--details` shows every claim

     scenario                bug         seeds  operations  faults  result
     regions/bug-complement  complement      1           0       0  found by agrees at seed 0
     regions/storm                           3           0       0  ok

    2 scenarios, 4 runs, 0 s of virtual time; planted bugs found: 1 of 1; everything as expected
    ");
}
