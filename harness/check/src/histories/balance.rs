//! Whether requests are distributed over backends by their weights.
//!
//! Pearson's chi-square test (1900) checks it; the caller chooses the probability of a false alarm. The tail probability
//! is computed with `libm`, so it is bit-equal on every platform.

use std::fmt::Display;

use stormglass_core::verdict::{Verdict, Violation};

/// The expected and the actual load of a backend.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Share<N> {
    /// Its name.
    pub name: N,
    /// Its weight.
    pub weight: u64,
    /// The number of requests that it got.
    pub got: u64,
}

/// The result of the distribution test.
#[derive(Clone, Debug, PartialEq)]
pub struct DistributionReport {
    /// Violated if a distribution this uneven is less probable than the chosen false alarm rate.
    pub verdict: Verdict,
    /// Pearson's statistic.
    pub statistic: f64,
    /// The probability that a correct balancer is at least this uneven.
    pub probability: f64,
}

/// The test's approximation needs at least this many expected requests per backend (Cochran, 1954).
const MIN_EXPECTED: f64 = 5.0;

/// Checks whether the distribution fits a balancer that chooses a backend for each request independently, by weight. A
/// more even balancer, such as round robin, also passes.
///
/// `false_alarm` is the probability that the test rejects a correct balancer, such as 1e-9.
pub fn distribution<N: Display>(shares: &[Share<N>], false_alarm: f64) -> DistributionReport {
    const CHECK: &str = "distribution";
    let weights: u64 = shares.iter().map(|share| share.weight).sum();
    let total: u64 = shares.iter().map(|share| share.got).sum();
    let expected = |share: &Share<N>| total as f64 * share.weight as f64 / weights as f64;
    let mut report = DistributionReport { verdict: Verdict::Ok, statistic: 0.0, probability: 1.0 };
    // A backend of weight 0 must get no requests. That needs no test.
    if let Some(share) = shares.iter().find(|share| share.weight == 0 && share.got > 0) {
        let summary = format!("{} got {} requests, but its weight is 0", share.name, share.got);
        report.probability = 0.0;
        report.verdict = Violation::new(CHECK, summary).into();
        return report;
    }
    let weighted: Vec<&Share<N>> = shares.iter().filter(|share| share.weight > 0).collect();
    let few = weighted.iter().find(|share| expected(share) < MIN_EXPECTED);
    if weighted.len() < 2 || few.is_some() {
        let why = match few {
            Some(share) => format!(
                "{total} requests are too few for this test: {} would get only {:.1}",
                share.name,
                expected(share)
            ),
            None => "there are fewer than two backends".to_owned(),
        };
        report.verdict = Verdict::unknown(CHECK, why);
        return report;
    }
    let term = |share: &&Share<N>| {
        let off = share.got as f64 - expected(share);
        off * off / expected(share)
    };
    report.statistic = weighted.iter().map(term).sum();
    report.probability = upper_tail(report.statistic, weighted.len() - 1);
    if report.probability < false_alarm {
        let worst = weighted.iter().max_by(|a, b| term(a).total_cmp(&term(b))).expect("at least two");
        let mut violation = Violation::new(
            CHECK,
            format!(
                "{} got {} of {total} requests, expected {:.0}; so uneven by chance in {:.1e} of runs",
                worst.name,
                worst.got,
                expected(worst),
                report.probability
            ),
        );
        let line =
            |share: &&Share<N>| format!("{} got {}, expected {:.0}", share.name, share.got, expected(share));
        violation.evidence = weighted.iter().map(line).collect();
        violation.evidence.push(format!("this test rejects {false_alarm:.1e} of correct balancers"));
        report.verdict = violation.into();
    }
    report
}

/// The probability that a chi-square variable with `degrees` degrees of freedom exceeds `statistic`: Q(k/2, x/2), the
/// regularised incomplete gamma function. Computed by its series or its continued fraction (Abramowitz and Stegun
/// 6.5.29 and 6.5.31; the fraction by Lentz's method).
fn upper_tail(statistic: f64, degrees: usize) -> f64 {
    let (a, x) = (degrees as f64 / 2.0, statistic / 2.0);
    if x <= 0.0 {
        return 1.0;
    }
    let scale = libm::exp(a * libm::log(x) - x - libm::lgamma(a));
    if x < a + 1.0 {
        let (mut term, mut sum) = (1.0 / a, 1.0 / a);
        for n in 1..10_000 {
            term *= x / (a + f64::from(n));
            sum += term;
            if term < sum * 1e-16 {
                break;
            }
        }
        return 1.0 - sum * scale;
    }
    let (mut b, mut c) = (x + 1.0 - a, 1e300);
    let mut d = 1.0 / b;
    let mut fraction = d;
    for n in 1..10_000 {
        let n = f64::from(n);
        let an = -n * (n - a);
        b += 2.0;
        d = 1.0 / (an * d + b);
        c = b + an / c;
        fraction *= d * c;
        if libm::fabs(d * c - 1.0) < 1e-15 {
            break;
        }
    }
    scale * fraction
}

#[cfg(test)]
mod tests {
    use super::*;
    use stormglass_core::random::{CausalId, Draws, Purpose, Seed};

    fn shares(got: &[u64]) -> Vec<Share<usize>> {
        got.iter().enumerate().map(|(name, &got)| Share { name, weight: 1, got }).collect()
    }

    /// Expected values are from tables of the chi-square distribution.
    #[test]
    fn the_tail_probability_agrees_with_tables() {
        for (statistic, degrees, probability) in [
            (3.841_459, 1, 0.05),
            (18.307_038, 10, 0.05),
            (23.209_251, 10, 0.01),
            (61.917_9, 100, 0.999),
            (37.324_9, 1, 1e-9),
        ] {
            let tail = upper_tail(statistic, degrees);
            assert!((tail / probability - 1.0).abs() < 2e-3, "{statistic} {degrees}: {tail}");
        }
    }

    #[test]
    fn the_false_alarm_rate_is_as_chosen() {
        let mut alarms = 0;
        for run in 0..2000 {
            let mut draws =
                Draws::new(CausalId::root(Seed(7), Purpose::Workload).child(run), Purpose::Workload);
            let mut got = [0; 5];
            (0..500).for_each(|_| got[draws.below(5) as usize] += 1);
            alarms += u32::from(distribution(&shares(&got), 0.05).verdict.violation().is_some());
        }
        assert!((70..130).contains(&alarms), "{alarms} alarms in 2000 runs, 100 expected");
    }

    #[test]
    fn an_uneven_distribution_is_reported() {
        assert_eq!(distribution(&shares(&[100, 100, 100]), 1e-6).verdict, Verdict::Ok);
        let report = distribution(&shares(&[180, 60, 60]), 1e-6);
        let violation = report.verdict.violation().expect("a violation");
        assert!(violation.summary.starts_with("0 got 180 of 300 requests, expected 100"), "{violation:?}");
        let mut weighted = shares(&[180, 60, 60]);
        weighted[0].weight = 3;
        assert_eq!(distribution(&weighted, 1e-6).verdict, Verdict::Ok);
        weighted[1].weight = 0;
        assert!(distribution(&weighted, 1e-6).verdict.violation().is_some());
        assert!(matches!(distribution(&shares(&[3, 2]), 1e-6).verdict, Verdict::Unknown(_)));
        assert!(matches!(distribution(&shares(&[30]), 1e-6).verdict, Verdict::Unknown(_)));
    }
}
