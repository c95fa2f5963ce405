//! Formulas: the availability of a system of independent components, and the reliability of a component with spares.
//!
//! ```text
//! series      ──A──B──C──      all must be up                    ∏ Aᵢ
//! parallel    ┬─A─┬            one is enough                     1 − ∏ (1 − Aᵢ)
//!             ├─B─┤
//!             └─C─┘
//! k out of n  at least k of them must be up                      Σ over the ways to have k or more up
//! ```
//!
//! Sources: IEC 61078 (reliability block diagrams) for the structures; K. S. Trivedi, *Probability and Statistics
//! with Reliability, Queuing, and Computer Science Applications*, 2nd edition, for steady-state availability and
//! standby redundancy. MTBF is the mean *operating* time between failures, as in IEC 60050-192: repair time is not
//! part of it.
//!
//! The formulas assume independent components. A fault that affects several regions at once breaks this assumption,
//! and then the measured availability is lower than the formula.

use std::fmt;
use std::str::FromStr;

use stormglass_core::time::Duration;

use super::probability::{InvalidInput, Probability};
use super::span::Span;
use super::special::poisson;

/// The steady-state availability A = MTBF / (MTBF + MTTR), for any distributions with these means.
///
/// # Errors
/// If both are zero.
///
/// ```
/// use stormglass_availability::model::steady;
///
/// let a = steady("720h".parse()?, "1h".parse()?)?;
/// assert_eq!(a.to_string(), "0.998613"); // 720 / 721
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub fn steady(mtbf: Span, mttr: Span) -> Result<Probability, InvalidInput> {
    match mtbf.is_zero() && mttr.is_zero() {
        true => Err(InvalidInput::new("MTBF and MTTR are both zero: availability is undefined")),
        false => Ok(Probability::share(mtbf.as_nanos() as f64, mttr.as_nanos() as f64)),
    }
}

/// All parts must be up: ∏ Aᵢ. Without parts the result is certain.
#[must_use]
pub fn series(parts: &[Probability]) -> Probability {
    let up = parts.iter().map(|part| part.yes()).product();
    // 1 − ∏ (1 − Uᵢ), in logarithms so that small Uᵢ keep their digits.
    let down = -libm::expm1(parts.iter().map(|part| libm::log1p(-part.no())).sum());
    match parts {
        [] => Probability::CERTAIN,
        _ => Probability::share(up, down),
    }
}

/// One part is enough: 1 − ∏ (1 − Aᵢ). Without parts the result is impossible.
#[must_use]
pub fn parallel(parts: &[Probability]) -> Probability {
    let mirrored: Vec<Probability> = parts.iter().map(|part| part.complement()).collect();
    series(&mirrored).complement()
}

/// At least `k` of the parts must be up. They may have different availabilities.
///
/// The algorithm adds one part after the other and keeps the probability of each number of parts up (R. E. Barlow and
/// K. D. Heidtmann, *Computing k-out-of-n system reliability*, IEEE Transactions on Reliability R-33, 1984). It takes
/// n² steps and no subtraction.
#[must_use]
pub fn k_out_of_n(k: usize, parts: &[Probability]) -> Probability {
    let mut ups = vec![0.0; parts.len() + 1];
    ups[0] = 1.0;
    for (known, part) in parts.iter().enumerate() {
        for count in (0..=known + 1).rev() {
            let one_more = if count > 0 { ups[count - 1] * part.yes() } else { 0.0 };
            ups[count] = ups[count] * part.no() + one_more;
        }
    }
    let (few, enough) = ups.split_at(k.min(ups.len()));
    Probability::share(enough.iter().sum(), few.iter().sum())
}

/// At least `k` of `n` equal parts must be up: Σ over i ≥ k of C(n, i) Aⁱ (1 − A)ⁿ⁻ⁱ.
#[must_use]
pub fn k_out_of_n_equal(k: usize, n: usize, part: Probability) -> Probability {
    if n > MAX_PARTS {
        return k_out_of_n(k, &vec![part; n]);
    }
    let mut choose = 1.0; // C(n, i), exact up to 2⁵³
    let (mut few, mut enough) = (0.0, 0.0);
    for i in 0..=n {
        let probability = choose * libm::pow(part.yes(), i as f64) * libm::pow(part.no(), (n - i) as f64);
        match i < k {
            true => few += probability,
            false => enough += probability,
        }
        choose = choose * (n - i) as f64 / (i + 1) as f64;
    }
    Probability::share(enough, few)
}

/// For a greater n, C(n, n/2) is too large for a floating-point number.
pub(super) const MAX_PARTS: usize = 1_000;

/// The structure of a system.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Structure {
    /// All parts must be up.
    Series,
    /// One part is enough.
    Parallel,
    /// At least this number of parts must be up.
    AtLeast(usize),
}

impl Structure {
    /// The number of `parts` that must be up.
    #[must_use]
    pub const fn needs(self, parts: usize) -> usize {
        match self {
            Structure::Series => parts,
            Structure::Parallel => 1,
            Structure::AtLeast(k) => k,
        }
    }

    /// The availability of the system.
    #[must_use]
    pub fn of(self, parts: &[Probability]) -> Probability {
        match self {
            Structure::Series => series(parts),
            Structure::Parallel => parallel(parts),
            Structure::AtLeast(k) => k_out_of_n(k, parts),
        }
    }

    /// Parses the structure of a system with this number of parts: `parallel`, `series` or `2-of-3`.
    ///
    /// # Errors
    /// If `text` is not a structure, or is for another number of parts.
    pub fn read(text: &str, parts: usize) -> Result<Structure, InvalidInput> {
        let unknown = || {
            InvalidInput::new(format!(
                "`{text}` is not a structure: write parallel, series, or K-of-N such as 2-of-3"
            ))
        };
        let (k, n) = match text {
            "parallel" => return Ok(Structure::Parallel),
            "series" => return Ok(Structure::Series),
            other => other.split_once("-of-").ok_or_else(unknown)?,
        };
        let number = |text: &str| usize::from_str(text).map_err(|_| unknown());
        match (number(k)?, number(n)?) {
            (_, n) if n != parts => {
                Err(InvalidInput::new(format!("`{text}` is for {n} parts, but there are {parts}")))
            }
            (0, _) => Err(InvalidInput::new(format!("`{text}`: at least one part must be needed"))),
            (k, n) if k > n => {
                Err(InvalidInput::new(format!("`{text}`: {k} parts cannot be up if there are only {n}")))
            }
            (k, _) => Ok(Structure::AtLeast(k)),
        }
    }
}

impl fmt::Display for Structure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Structure::Series => f.write_str("in series, all are needed"),
            Structure::Parallel => f.write_str("in parallel, one is enough"),
            Structure::AtLeast(k) => write!(f, "{k} of them are needed"),
        }
    }
}

/// The reliability of a component with cold spares: the probability that it survives a mission of length t with
/// `spares` = n. Spares do not age, switching never fails, nothing is repaired, and lifetimes are exponentially
/// distributed:
///
/// R(t) = Σ over i = 0..n of e^(−λt) (λt)ⁱ / i!,  λ = 1 / MTBF.
///
/// The n + 1 lifetimes end one after another like the events of a Poisson process, and the system survives if at most
/// n of them have ended. So R is the *sum* (Trivedi, section 3.8: the Erlang distribution of order n + 1). Articles
/// often print 1 − Σ under the same name. That is the probability of a *failure* before t, here [`Probability::no`].
/// A test simulates missions and shows which of the two is the reliability.
///
/// # Errors
/// If the MTBF is zero.
pub fn standby(mtbf: Span, spares: u32, mission: Span) -> Result<Probability, InvalidInput> {
    if mtbf.is_zero() {
        return Err(InvalidInput::new("the MTBF is zero: such a component never works"));
    }
    let ended = mission.as_nanos() as f64 / mtbf.as_nanos() as f64; // λt, the expected number of ended lives
    let survived: f64 = (0..=spares).map(|i| poisson(ended, f64::from(i))).sum();
    if ended > f64::from(spares) {
        return Ok(Probability::without(1.0 - survived));
    }
    // Failure is rare: a sum of its own keeps the digits that 1 − R loses. Its terms decrease fast.
    let mut failed = 0.0;
    for count in spares + 1.. {
        let term = poisson(ended, f64::from(count));
        failed += term;
        if term <= failed * 1e-17 {
            break;
        }
    }
    Ok(Probability::share(survived, failed))
}

/// The time until a system is fully recovered after a disaster: RTO + RPO × ramp-up.
///
/// `ramp_up` is the time it takes to redo the work of one unit of lost time (0.5: twice as fast as before). This is a
/// simple sum of stages, not the formula of a standard.
///
/// # Errors
/// If the ramp-up is negative or not a number.
pub fn recovery_time(rto: Duration, rpo: Duration, ramp_up: f64) -> Result<Duration, InvalidInput> {
    match ramp_up.is_finite() && ramp_up >= 0.0 {
        // The conversion saturates at 584 years.
        true => Ok(rto + Duration::from_nanos((rpo.as_nanos() as f64 * ramp_up) as u64)),
        false => Err(InvalidInput::new(format!("{ramp_up} is not a ramp-up: write a number from 0"))),
    }
}

/// One kind of step of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stage {
    /// The number of steps, one after another.
    pub times: u64,
    /// The duration of each step.
    pub each: Duration,
}

/// The latency of a request that consists of data copies, consensus rounds and load-balancing steps, one after
/// another: n · copy + m · consensus + k · balance. If steps overlap, the true latency is smaller.
#[must_use]
pub fn total_latency(copy: Stage, consensus: Stage, balance: Stage) -> Duration {
    [copy, consensus, balance]
        .into_iter()
        .fold(Duration::ZERO, |total, stage| total + stage.each * stage.times)
}

#[cfg(test)]
#[path = "model_tests.rs"]
mod tests;
