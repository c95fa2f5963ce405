//! Downtime per year, spares and failovers: each against a closed form or a simulation.

use stormglass_availability::model::Structure;
use stormglass_availability::prediction::Prediction;
use stormglass_availability::probability::Confidence;
use stormglass_availability::renewal::{Renewal, Uptime};
use stormglass_availability::span::Span;
use stormglass_availability::spares::Spares;
use stormglass_availability::takeover::Takeovers;
use stormglass_availability::yearly::{Incidents, Years};
use stormglass_core::random::Seed;

fn near(value: f64, expected: f64, relative: f64) {
    assert!((value - expected).abs() <= relative * expected, "{value}, not {expected}");
}

fn unit(mtbf: u64, mttr: u64) -> Renewal {
    Renewal::new(Span::from_hours(mtbf), Span::from_hours(mttr)).expect("neither time is zero")
}

/// The mean of 200 simulations is the predicted one, and the interval of 90 % contains about 180 of them.
fn assert_predicts(prediction: Prediction, simulate: impl Fn(Seed, Span) -> Uptime) {
    let observed = Span::from_years(3);
    let interval = prediction
        .measured(observed, Confidence::new(0.9).expect("it is a share"))
        .expect("the time is long enough");
    let seen: Vec<_> = (0..200).map(|seed| simulate(Seed(seed), observed).availability()).collect();
    near(seen.iter().map(|one| one.no()).sum::<f64>() / 200.0, prediction.availability.no(), 0.02);
    let inside = seen.iter().filter(|&&one| interval.contains(one)).count();
    assert!((166..=198).contains(&inside), "{inside} of 200: {prediction:?}");
}

/// With four degrees of freedom, t is 4.604. The standard error is √0.5.
#[test]
fn the_mean_year_is_the_rate_times_the_mean_incident() {
    let incidents = Incidents::new(12.0, vec![1.0, 2.0, 3.0, 4.0, 5.0]).unwrap();
    near(incidents.yearly(), 36.0, 1e-12);
    near(incidents.margin(Confidence::DEFAULT), 12.0 * 4.604 * 0.5_f64.sqrt(), 1e-4);
    assert!(Incidents::new(1.0, vec![1.0]).is_err() && Incidents::new(f64::NAN, vec![1.0, 2.0]).is_err());
}

/// Together, two incidents a year cost a minute each. P(N ≤ 0, 1, 2) is 1, 3 and 5 times e⁻².
#[test]
fn years_with_equal_incidents_follow_the_poisson_distribution() {
    let kinds = [(0.5, [60.0, 60.0]), (3.0, [0.0, 60.0]), (9.0, [0.0, 0.0])];
    let years = Years::draw(&kinds.map(|(rate, runs)| Incidents::new(rate, runs.to_vec()).unwrap()));
    for (downtime, factor) in [(0.0, 1.0), (60.0, 3.0), (120.0, 5.0)] {
        near(years.share_within(downtime), factor * 0.135_335, 0.03);
    }
    assert_eq!([50, 99].map(|percent| years.percentile(percent)), [120.0, 360.0]);

    let frequent = Years::draw(&[Incidents::new(10_000.0, vec![1.0, 1.0]).unwrap()]);
    near(frequent.percentile(99) - 10_000.0, 232.6, 0.03);
}

/// One crew gives the queue M/M/1/K, and a crew for each unit gives Erlang's loss formula.
#[test]
fn spares_agree_with_the_formulas_of_queues() {
    let down = |mttr, spares, crews| {
        Spares::new(unit(10, mttr), spares, crews).unwrap().prediction().availability.no()
    };
    near(down(1, 0, 1), 1.0 / 11.0, 1e-12);
    near(down(1, 2, 1), 0.001 / 1.111, 1e-12);
    near(down(20, 2, 3), 4.0 / 19.0, 1e-12);
    near(down(1_000, 1_000, 1), 0.99, 1e-9);
}

#[test]
fn spares_agree_with_their_simulation() {
    for (mttr, spares, crews) in [(2, 0, 1), (5, 2, 1), (20, 3, 2)] {
        let model = Spares::new(unit(10, mttr), spares, crews).unwrap();
        assert_predicts(model.prediction(), |seed, observed| model.simulate(seed, observed).unwrap());
    }
}

#[test]
fn failovers_agree_with_their_simulation() {
    for (count, structure, mttr) in
        [(2, Structure::Parallel, 1), (2, Structure::Parallel, 20), (5, Structure::AtLeast(2), 20)]
    {
        let model = Takeovers::new(count, unit(20, mttr), structure, Span::from_hours(1)).unwrap();
        assert_predicts(model.prediction(), |seed, observed| model.simulate(seed, observed).unwrap());
    }
}
