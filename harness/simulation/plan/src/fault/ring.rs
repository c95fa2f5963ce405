use super::prelude::*;

/// Each node reaches only its two neighbours, in the order of the nodes' ids.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct Ring {}

impl Definition for Ring {
    const NAME: &str = "ring";
    const FAMILY: Family = Family::Network;
    const ABOUT: &str = "each node reaches only its two neighbours";
    const EXAMPLE: &str = "{ ring = {} }";
    const LASTS: Option<(Duration, Duration)> = Some((ms(50), ms(5_000)));
    const NEEDS: Option<&str> = Some("a ring of fewer than four nodes cuts nothing");

    fn applies_to(participants: &Participants) -> bool {
        participants.nodes >= 4
    }

    fn draw(_: &DrawContext, _: &mut Draws) -> Self {
        Ring {}
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Other
    }

    fn impact_without_losses(&self, _: &Effect) -> Option<Impact> {
        Some(Impact::Harmless)
    }

    fn describe(&self, _: &mut fmt::Formatter<'_>) -> fmt::Result {
        Ok(())
    }
}
