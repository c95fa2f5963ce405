use super::prelude::*;

/// The node stops: messages wait, timers expire late. Its clocks continue.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct Pause {
    /// The nodes or clients.
    pub target: Target,
}

impl Definition for Pause {
    const NAME: &str = "pause";
    const FAMILY: Family = Family::Process;
    const ABOUT: &str = "the node stops while its clocks continue";
    const EXAMPLE: &str = r#"{ pause = { target = "leader" } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(50), ms(3_000)));
    const ON_CLIENTS: bool = true;
    const HARMS: &[Harm] = &[Harm::Silences, Harm::HoldsUp];

    fn draw(_: &DrawContext, draws: &mut Draws) -> Self {
        Pause { target: draw::any_node(draws) }
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Unreachable
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " {}", self.target)
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("target", &mut self.target)]
    }
}
