//! Tests of `model availability`: predictions, simulations, and errors for invalid input.

use stormglass_cli::exit::ExitStatus;
use stormglass_cli::{App, Library};
use stormglass_explore::Registry;

fn model(arguments: &str) -> Result<(ExitStatus, String), String> {
    let mut out = Vec::new();
    let app = App::new(Registry::new(), Library::in_folder("nowhere"));
    let line = ["stormglass", "model", "availability"].into_iter().chain(arguments.split_whitespace());
    let status = app.call(line, &mut out).map_err(|error| error.to_string())?;
    Ok((status, String::from_utf8(out).expect("the output is UTF-8")))
}

#[test]
fn a_prediction_is_printed_with_all_its_digits() {
    let (status, page) = model("--regions 3 --mtbf 720h --mttr 1h --structure parallel").unwrap();
    assert_eq!(status, ExitStatus::Ok);
    assert!(page.starts_with("3 regions, MTBF 720h, MTTR 1h: in parallel, one is enough\n"), "{page}");
    assert!(page.contains("0.998613") && page.contains("0.999999997332"), "{page}");
    assert!(!page.contains("simulated"), "{page}");
}

/// The same seed gives the same page.
#[test]
fn a_simulation_agrees_with_the_prediction() {
    for structure in ["parallel", "series", "2-of-3"] {
        let line = format!("--structure {structure} --spares 2 --mission 2160h --simulate 1000 --seed 7");
        let (status, page) = model(&line).unwrap();
        assert_eq!(status, ExitStatus::Ok, "{page}");
        assert!(page.ends_with("ok: the measurement agrees with the prediction\n"), "{page}");
        assert!(
            page.contains("survives 2160h with probability 0.423190 (and fails with 0.576810)"),
            "{page}"
        );
        assert_eq!(model(&line).unwrap().1, page);
    }
}

/// By hand: 8760 / 4326 failovers of 65 s, and 15.2 s with both regions down. The spares are all broken for 0.1³ / 1.111 of the time.
#[test]
fn failovers_and_repaired_spares_are_predicted_and_simulated() {
    for (line, expected) in [
        ("--regions 2 --mtbf 180d --mttr 3h --failover 65s", "2.447min"),
        ("--mtbf 30d --mttr 3d --spares 2", "0.9990999"),
    ] {
        let (status, page) = model(&format!("{line} --simulate 100")).unwrap();
        assert!(
            status == ExitStatus::Ok && page.contains(expected) && page.matches(" ok\n").count() >= 4,
            "{page}"
        );
    }
}

/// A thousand parallel regions are practically never down at the same time.
#[test]
fn a_system_that_practically_never_fails_is_shown_as_never() {
    let (_, page) = model("--regions 1000").unwrap();
    assert!(page.lines().any(|line| line.contains("the system") && line.contains("never")), "{page}");
}

#[test]
fn errors_for_invalid_input_explain_what_is_valid() {
    for (arguments, reason) in [
        ("--structure ring", "`ring` is not a structure: write parallel, series, or K-of-N such as 2-of-3"),
        ("--structure 2-of-5", "`2-of-5` is for 5 parts, but there are 3"),
        ("--mtbf 0h", "the MTBF is zero"),
        ("--mttr 0h", "the MTTR is zero"),
        ("--mtbf 720", "it has no unit"),
        ("--regions 0", "0 is not in 1..=1000"),
        ("--mission 1y", "--spares <N>"),
        ("--failover 1m --structure series", "none can take over"),
        ("--failover 100h", "at most 72h"),
        ("--seed 3", "--simulate <YEARS>"),
        ("--confidence 99", "99 is not a confidence level"),
        ("--mttr 1000h --simulate 1", "too short for such regions"),
        ("--mtbf 1s --mttr 1s --simulate 1000000", "simulate less time"),
    ] {
        let error = model(arguments).unwrap_err();
        assert!(error.contains(reason), "{arguments}: {error}");
    }
}
