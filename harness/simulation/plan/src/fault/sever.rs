use super::prelude::*;

/// Messages from some nodes to some others are lost, though both reach all the rest: a partial partition.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct Sever {
    /// Messages from these nodes …
    pub from: Target,
    /// … to these.
    pub to: Target,
    /// Which direction is cut, as seen from `from`.
    #[serde(default, alias = "way", skip_serializing_if = "is_default")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub direction: Direction,
}

impl Definition for Sever {
    const NAME: &str = "sever";
    const FAMILY: Family = Family::Network;
    const ABOUT: &str = "some nodes cannot reach some others, though both reach all the rest";
    const EXAMPLE: &str = r#"{ sever = { from = "n1", to = "n2", direction = "both" } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(50), ms(5_000)));
    const NEEDS: Option<&str> = Some("it needs two nodes that talk to each other");
    const IS_GRAY: bool = true;

    fn applies_to(participants: &Participants) -> bool {
        participants.nodes >= 2
    }

    fn draw(cx: &DrawContext, draws: &mut Draws) -> Self {
        // Two nodes have no minority.
        let to = if cx.nodes > 2 { Target::Minority } else { Target::Majority };
        Sever { from: draw::cut_off(draws), to, direction: draw::direction(draws) }
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Other
    }

    fn impact_without_losses(&self, _: &Effect) -> Option<Impact> {
        Some(Impact::Harmless)
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " {} and {}{}", self.from, self.to, direction(self.direction))
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("from", &mut self.from), ("to", &mut self.to)]
    }
}
