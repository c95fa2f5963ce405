//! What each kind of fault defines in its own file.

use std::fmt;

use stormglass_core::excuse::Harm;
use stormglass_core::facts::Facts;
use stormglass_core::random::{Draws, Ratio};
use stormglass_core::time::Duration;
use stormglass_core::tolerance::Impact;

use super::check::Checker;
use super::draw::DrawContext;
use super::{Fault, Kind, Target};
use crate::effect::Effect;
use crate::kind::Family;
use crate::nemesis::Participants;

/// Computes the longest time that a message takes without faults. Monitors ask for impacts often, and few need it.
pub(crate) type LongestLatency<'l> = &'l dyn Fn() -> Duration;

/// Everything about one kind of fault except its effect, which the engine implements.
pub(crate) trait Definition: Sized {
    /// The name, as in files.
    const NAME: &str;
    /// What it affects.
    const FAMILY: Family;
    /// What it does, in one line.
    const ABOUT: &str;
    /// An example for `inject = …` with all parameters.
    const EXAMPLE: &str;
    /// The shortest and the longest time that drawn faults last; `None` if they happen at one moment.
    const LASTS: Option<(Duration, Duration)> = None;
    /// What it needs to have an effect, if that is easy to overlook.
    const NEEDS: Option<&str> = None;
    /// Whether it can destroy durable data of a node. The fault budget limits such faults.
    const DESTROYS: bool = false;
    /// Whether it can target clients.
    const ON_CLIENTS: bool = matches!(Self::FAMILY, Family::Network | Family::Clock);
    /// The kinds of which it is a variation. A profile has it only with one of these, so a scenario that leaves them out does not get it.
    const VARIES: &[Kind] = &[];
    /// Why it has no meaning for a system that is not made of programs, if it has none.
    const NEEDS_PROGRAMS: Option<&str> = None;
    /// Whether all parts keep running under it, but slowly or unreliably. The profile `gray` has these kinds.
    const IS_GRAY: bool = false;
    /// Whether the platform around containers causes it. No profile has these kinds, because other hosts seldom meet them.
    const IS_OF_PLATFORM: bool = false;
    /// What it does beyond its [impact](Definition::impact). Checks excuse by these.
    const HARMS: &[Harm] = &[];

    /// Whether it can have an effect on these members. Storms draw only such kinds.
    fn applies_to(_: &Participants) -> bool {
        true
    }

    /// Draws a fault for the nemesis.
    fn draw(cx: &DrawContext, draws: &mut Draws) -> Self;

    /// Reports parameters that are impossible or have no effect.
    fn check(&self, _: &mut Checker<'_>) {}

    /// Why its parameters have no meaning for a system with these facts.
    fn unfit(&self, _: Facts) -> Option<&'static str> {
        None
    }

    /// The fault of an older kind that it varies, with the same targets.
    fn plain(&self) -> Option<Fault> {
        None
    }

    /// Faults that are simpler by one step, the simplest first: without a detail, or of a simpler kind. For minimizing.
    fn simpler(&self) -> Vec<Fault> {
        Vec::new()
    }

    /// The fault with one parameter halved. For minimizing.
    fn halved(&self) -> Vec<Fault> {
        Vec::new()
    }

    /// How often it has an effect, if that is random.
    fn rate(&mut self) -> Option<&mut Ratio> {
        None
    }

    /// The region in its parameters, apart from its targets.
    fn region(&self) -> Option<&str> {
        None
    }

    /// The zone in its parameters, apart from its targets.
    fn zone(&self) -> Option<&str> {
        None
    }

    /// Its targets with the names of their parameters.
    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        Vec::new()
    }

    /// What it does to the nodes that it affects.
    fn impact(&self, latency: LongestLatency<'_>) -> Impact;

    /// Its impact as long as it has lost no message, if that is milder.
    fn impact_without_losses(&self, _: &Effect) -> Option<Impact> {
        None
    }

    /// [`Definition::HARMS`], unless they depend on its parameters.
    fn harms(&self) -> &'static [Harm] {
        Self::HARMS
    }

    /// Prints its parameters for plans and timelines.
    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result;
}

pub(super) const fn ms(millis: u64) -> Duration {
    Duration::from_millis(millis)
}

/// The impact of a fault that loses this share of messages.
pub(super) const fn lossy(rate: Ratio) -> Impact {
    Impact::Degraded(rate, Duration::ZERO)
}

/// The impact of a fault that makes messages or steps this late.
pub(super) const fn late(delay: Duration) -> Impact {
    Impact::Degraded(Ratio::ZERO, delay)
}

/// What a factor adds to a duration.
pub(super) fn added(span: Duration, factor: u32) -> Duration {
    span * u64::from(factor.saturating_sub(1))
}
