//! Tests of the text and the page of a comparison.

use stormglass_core::figure::Figure;
use stormglass_plan::scenario::Scenario;
use stormglass_report::Tally;
use stormglass_report::comparison::{Comparison, Variant};
use stormglass_report::figures::Figures;

fn variant(label: &str, system: &str, measured: &[Figure]) -> Variant {
    let mut figures = Figures::default();
    figures.add(measured);
    let scenario = Scenario::named(label).system(system);
    Variant {
        label: label.to_owned(),
        scenario,
        seeds: 0..2,
        tally: Tally::default(),
        figures,
        replay: String::new(),
    }
}

/// Two variants of one system, and one of a system with another figure.
fn comparison() -> Comparison {
    let lost = |value, bound| Figure::count("lost", value).predicted(2.0).at_most(bound);
    let variants = vec![
        variant("near", "store", &[lost(2.0, 8.0), lost(2.0, 8.0)]),
        variant("far", "store", &[lost(6.0, 5.0), lost(6.0, 8.0)]),
        variant("<img>", "disk", &[Figure::share("<b>", 0.5).at_least(0.25)]),
    ];
    Comparison { title: "<i>".to_owned(), variants }
}

#[test]
fn wrong_predictions_and_broken_bounds_are_marked() {
    let text = comparison().text();
    let words = text.split_whitespace().collect::<Vec<_>>().join(" ");
    for expected in [
        "Means of store near far lost 2 6",
        "lost near 2 2 2 0 agrees",
        "lost far 2 6 2 4 OUTSIDE",
        "lost near 2 2 2 ≤ 8 within",
        "lost far 2 6 6 ≤ 8 BEYOND",
    ] {
        assert!(words.contains(expected), "{expected}\n{text}");
    }
}

#[test]
fn charts_draw_means_predictions_and_bounds_on_one_axis() {
    let page = comparison().html();
    for mark in [r#""mean" cx="75.00%""#, r#""predicted" cx="25.00%""#, r#""bound" x1="100.00%""#] {
        assert!(page.contains(mark), "{mark}");
    }
}

#[test]
fn the_page_escapes_names_and_loads_nothing() {
    let page = comparison().html();
    for forbidden in ["<img>", "<b>", "<i>", "src=", "://"] {
        assert!(!page.contains(forbidden), "{forbidden}");
    }
}
