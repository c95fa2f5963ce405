use super::prelude::*;

/// A clock stops until the fault ends; a monotonic one continues from where it stopped.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct ClockFreeze {
    /// The nodes or clients.
    pub target: Target,
    /// Which clock.
    #[serde(default, skip_serializing_if = "is_default")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub clock: Clock,
}

impl Definition for ClockFreeze {
    const NAME: &str = "clock-freeze";
    const FAMILY: Family = Family::Clock;
    const ABOUT: &str = "a clock stops until the fault ends";
    const EXAMPLE: &str = r#"{ clock-freeze = { target = "one", clock = "wall" } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(200), ms(5_000)));
    const HARMS: &[Harm] = &[Harm::StopsClock, Harm::HoldsUp, Harm::CostsTime];

    fn draw(_: &DrawContext, draws: &mut Draws) -> Self {
        // The wall clock alone: a monotonic clock that stops is a broken machine, and only injected by name.
        ClockFreeze { target: draw::any_node(draws), clock: Clock::Wall }
    }

    fn simpler(&self) -> Vec<Fault> {
        steps(self, &[|it| only_wall(&mut it.clock)])
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        if self.clock == Clock::Wall { Impact::Harmless } else { Impact::Other }
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " {}{}", self.target, clock(self.clock))
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("target", &mut self.target)]
    }
}
