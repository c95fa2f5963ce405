//! Modes, and the settings of storms that a scenario keeps beside its nemesis.

use stormglass_core::time::Duration;
use stormglass_files::{Source, scenario_text};
use stormglass_plan::modes::Mode;
use stormglass_plan::nemesis::{Nemesis, Shape};
use stormglass_plan::scenario::Scenario;

const VALID: &str = r#"name = "cache/storm"
about = "A test."
system = "cache"

[nemesis]
shapes = ["dense"]
timers = ["30s"]
keep-rate = true

[modes.eviction]
off = {}
on = { params.evicts = true, weight = 1 }
"#;

fn read(text: &str) -> Result<Scenario, String> {
    Source::new("storm.toml", text).scenario(&["cache"]).map_err(|errors| errors.to_string())
}

#[test]
fn a_file_means_the_same_as_rust_and_survives_being_written() {
    let built = Scenario::named("cache/storm").about("A test.").system("cache").nemesis(Nemesis::default());
    let built = built.shapes([Shape::Dense]).timers([Duration::from_secs(30)]).keeping_rate();
    let built = built.mode("eviction", "off", &Mode::default()).mode(
        "eviction",
        "on",
        &Mode::new([("evicts", true)]),
    );
    let file = read(VALID).unwrap();
    assert_eq!((&file.modes, &file.nemesis), (&built.modes, &built.nemesis));
    assert_eq!(read(&scenario_text::write(&file).unwrap()).unwrap(), file);
}

#[test]
fn a_mistake_is_shown_in_its_line() {
    let cases = [
        ("[\"dense\"]", "[\"dens\"]", 6, "dens"),
        ("[\"dense\"]", "[]", 6, "the list of shapes is empty"),
        ("\"30s\"", "\"0s\"", 7, "a timer takes some time"),
        ("off = {}", "off = { parms = {} }", 11, "parms"),
        ("off = {}", "off = { except = [\"crush\"] }", 11, "crush"),
        ("off = {}", "off = { clocks.drift-ppm-max = 900000 }", 11, "is too large"),
        ("weight = 1", "weight = 0", 12, "never drawn"),
        ("[modes.eviction]", "[modes.empty]\n[modes.eviction]", 10, "this group has no modes"),
    ];
    for (from, to, line, message) in cases {
        let error = read(&VALID.replace(from, to)).unwrap_err();
        assert!(error.contains(message) && error.contains(&format!("storm.toml:{line}:")), "{error}");
    }
}
