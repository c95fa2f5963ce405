use super::prelude::*;

/// The wall clock jumps once. It does not jump back when the fault ends.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct ClockJump {
    /// The nodes or clients.
    pub target: Target,
    /// How far: `+` forward, `-` backward. The clock does not jump back when the fault ends.
    pub by: Skew,
}

impl Definition for ClockJump {
    const NAME: &str = "clock-jump";
    const FAMILY: Family = Family::Clock;
    const ABOUT: &str = "the wall clock jumps forward or back";
    const EXAMPLE: &str = r#"{ clock-jump = { target = "leader", by = "-2s" } }"#;

    fn draw(cx: &DrawContext, draws: &mut Draws) -> Self {
        ClockJump { target: draw::any_node(draws), by: draw::skew(cx, draws) }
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
