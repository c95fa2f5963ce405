use super::prelude::*;

/// Each target is cut off from every other node.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct Isolate {
    /// The nodes or clients.
    pub target: Target,
    /// Which direction is cut, as seen from the target.
    #[serde(default, alias = "way", skip_serializing_if = "is_default")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub direction: Direction,
    /// Whether clients are cut off from the target as well.
    #[serde(default, skip_serializing_if = "is_default")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub clients: Clients,
}

impl Definition for Isolate {
    const NAME: &str = "isolate";
    const FAMILY: Family = Family::Network;
    const ABOUT: &str = "each target is cut off from every other node";
    const EXAMPLE: &str = r#"{ isolate = { target = "leader", direction = "both", clients = "reach" } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(50), ms(5_000)));

    fn draw(_: &DrawContext, draws: &mut Draws) -> Self {
        Isolate {
            target: draw::cut_off(draws),
            direction: draw::direction(draws),
            clients: draw::clients(draws),
        }
    }

    fn simpler(&self) -> Vec<Fault> {
        steps(self, &[|it| it.clients = Clients::Reach])
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Unreachable
    }

    /// A node that others still hear, or that still hears them, can disturb them. That is worse than its absence.
    fn harms(&self) -> &'static [Harm] {
        if self.direction == Direction::Both { &[Harm::Silences] } else { &[] }
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " {}{}{}", self.target, direction(self.direction), clients(self.clients))
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("target", &mut self.target)]
    }
}
