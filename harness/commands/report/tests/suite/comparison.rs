//! Tests of the text and the page of a comparison.

use stormglass_core::figure::{Figure, Unit};
use stormglass_plan::scenario::Scenario;
use stormglass_report::Tally;
use stormglass_report::comparison::{Comparison, Parameter, Variant};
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
fn the_conclusion_ranks_only_beyond_the_noise() {
    let figures = |wait: [f64; 2], errors: [f64; 2]| {
        [wait.map(|it| Figure::count("wait", it)), errors.map(|it| Figure::count("errors", it))].concat()
    };
    let variants = vec![
        variant("a", "store", &figures([10.0, 10.1], [1.0, 9.0])),
        variant("b", "store", &figures([11.0, 11.1], [2.0, 12.0])),
        variant("c", "store", &figures([50.0, 50.1], [3.0, 15.0])),
    ];
    let text = Comparison { title: String::new(), variants }.text();
    let expected = "wait: lowest with \"a\" and \"b\"; highest with \"c\"\n errors: the differences are within the noise";
    assert!(text.contains(expected), "{text}");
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

#[test]
fn a_curve_joins_the_means_in_the_order_of_the_parameter() {
    let mut parameter = Parameter::new("<u>", Unit::Count);
    parameter.set("near", "<s>", 4.0);
    parameter.set("far", "<s>", 0.0);
    let page = comparison().html_over(&parameter);
    assert!(page.contains(r#"points="0.00,25.00 100.00,75.00 ""#), "{page}");
    assert!(!["<u>", "<s>", "<b>", "NaN"].iter().any(|text| page.contains(text)));
}

#[test]
fn flat_figures_share_a_line_but_availabilities_near_one_stay_apart() {
    let of = |label, lag, up: f64| {
        let [one, other] = [up - 0.001, up + 0.001].map(|share| Figure::share("availability", share));
        variant(label, "store", &[Figure::count("machines", 9.0), Figure::count("lag", lag), one, other])
    };
    let comparison =
        Comparison { title: String::new(), variants: vec![of("a", 500.0, 0.995), of("b", 501.0, 0.998)] };
    let (text, page) = (comparison.text(), comparison.html());
    assert!(text.contains("About the same in all: lag 500 to 501; machines 9\n"), "{text}");
    assert!(text.contains("99.5 % (93.134 % to 100 %), 2.3 nines"), "{text}");
    assert_eq!(page.matches("<figure").count(), 1);
}
