use super::prelude::*;

/// Messages between the nodes of `side` and all other nodes are lost.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct Partition {
    /// The nodes on one side.
    pub side: Target,
    /// Which direction is cut, as seen from `side`.
    #[serde(default, alias = "way", skip_serializing_if = "is_default")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub direction: Direction,
    /// Whether clients are cut off from `side` as well.
    #[serde(default, skip_serializing_if = "is_default")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub clients: Clients,
}

impl Definition for Partition {
    const NAME: &str = "partition";
    const FAMILY: Family = Family::Network;
    const ABOUT: &str = "messages between the nodes of one side and all others are lost";
    const EXAMPLE: &str = r#"{ partition = { side = "minority", direction = "both", clients = "reach" } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(50), ms(5_000)));
    const NEEDS: Option<&str> = Some("it needs two nodes that talk to each other");

    fn draw(cx: &DrawContext, draws: &mut Draws) -> Self {
        let side = match draws.below(10) {
            0..=3 if cx.nodes > 2 => Target::Minority,
            4..=5 => Target::Leader,
            0..=6 => Target::One,
            _ => Target::Random(draws.between(1, u64::from(cx.nodes.max(2)) - 1) as u32),
        };
        Partition { side, direction: draw::direction(draws), clients: draw::clients(draws) }
    }

    fn simpler(&self) -> Vec<Fault> {
        steps(self, &[|it| it.clients = Clients::Reach])
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Other
    }

    fn impact_without_losses(&self, _: &Effect) -> Option<Impact> {
        Some(Impact::Harmless)
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " {} from the others{}{}", self.side, direction(self.direction), clients(self.clients))
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("side", &mut self.side)]
    }
}
