use stormglass_core::system::Preemption;

use super::prelude::*;

/// A request passes several places, and each may hold it.
const HOLDS_PER_STEP: u64 = 100;

/// Threads are preempted between their system calls, as a real scheduler may do at any instruction. The places are atomic instructions,
/// calls and stores of each program that has several threads or shared memory. One thread at a time is held back there.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
#[non_exhaustive]
pub struct Preempt {
    /// The nodes.
    pub target: Target,
    /// The share of the atomic instructions, calls and stores at which threads can be stopped. In a large executable, only about 2,000 functions are used.
    #[serde(default = "every")]
    pub share: Ratio,
    /// The longest time for which a preempted thread is held back. Without it, only threads that are ready can overtake it.
    #[serde(default, skip_serializing_if = "is_default")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub hold: Duration,
    /// Another number chooses other places.
    #[serde(default, skip_serializing_if = "is_default")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    #[cfg_attr(feature = "schema", schemars(extend("x-unit" = "a number")))]
    pub choice: u32,
    /// The number of the only place that is used. Minimizing finds it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", schemars(extend("x-unit" = "a number")))]
    pub place: Option<u32>,
}

impl Preempt {
    /// Preempts the threads of these nodes at all places, and holds each back for up to this time.
    #[must_use]
    pub const fn new(target: Target, hold: Duration) -> Preempt {
        Preempt { target, share: Ratio::ONE, hold, choice: 0, place: None }
    }

    /// What its nodes are told.
    #[doc(hidden)]
    #[must_use]
    pub const fn for_host(&self) -> Preemption {
        Preemption { choice: self.choice, place: self.place, share: self.share, hold: self.hold }
    }
}

impl Definition for Preempt {
    const NAME: &str = "preempt";
    const FAMILY: Family = Family::Process;
    const ABOUT: &str = "threads are preempted between their system calls, and held back; for programs";
    const EXAMPLE: &str =
        r#"{ preempt = { target = "all", share = 0.5, hold = "20ms", choice = 7, place = 31 } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(500), ms(5_000)));
    const NEEDS: Option<&str> = Some("it needs a program with several threads, or with shared memory");
    const VARIES: &[Kind] = &[Kind::Pause];
    const NEEDS_PROGRAMS: Option<&str> = Some("its steps have no threads");
    const HARMS: &[Harm] = &[Harm::HoldsUp];

    fn draw(_: &DrawContext, draws: &mut Draws) -> Self {
        Preempt {
            target: if draws.below(2) == 0 { Target::All } else { draw::any_node(draws) },
            share: Ratio::from_percent(log_uniform(draws, 5, 200).min(100) as u32),
            hold: if draws.below(8) == 0 { Duration::ZERO } else { ms(log_uniform(draws, 4, 200)) },
            choice: draws.below(1_000_000) as u32,
            place: None,
        }
    }

    fn check(&self, check: &mut Checker<'_>) {
        check.span("hold", self.hold);
        if self.share.is_zero() {
            check.no_effect("share", "with a share of 0, the fault has no effect", "more than 0");
        }
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        late(self.hold * HOLDS_PER_STEP)
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.place {
            Some(_) => write!(f, " {}, at one place", self.target),
            None => write!(f, " {}, at {} of the places", self.target, self.share),
        }?;
        if self.hold.is_zero() { Ok(()) } else { write!(f, ", for up to {}", self.hold) }
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("target", &mut self.target)]
    }
}
