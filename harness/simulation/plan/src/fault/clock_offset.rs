use super::prelude::*;

/// The wall clock is wrong by this much until the fault ends.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct ClockOffset {
    /// The nodes or clients.
    pub target: Target,
    /// How far: `+` forward, `-` backward.
    pub by: Skew,
}

impl Definition for ClockOffset {
    const NAME: &str = "clock-offset";
    const FAMILY: Family = Family::Clock;
    const ABOUT: &str = "the wall clock is wrong until the fault ends";
    const EXAMPLE: &str = r#"{ clock-offset = { target = "one", by = "+2s" } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(200), ms(5_000)));

    fn draw(cx: &DrawContext, draws: &mut Draws) -> Self {
        ClockOffset { target: draw::any_node(draws), by: draw::skew(cx, draws) }
    }

    fn check(&self, check: &mut Checker<'_>) {
        check.skew(self.by);
    }

    fn halved(&self) -> Vec<Fault> {
        steps(self, &[|it| it.by = half_skew(it.by)])
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Harmless
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " {} by {}", self.target, self.by)
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("target", &mut self.target)]
    }
}
