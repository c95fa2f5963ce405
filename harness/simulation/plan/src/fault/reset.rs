use super::prelude::*;

/// Connections break: all messages on these links, in both directions, are lost at this moment.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct Reset {
    /// Messages from these nodes …
    #[serde(default = "Target::all", skip_serializing_if = "Target::is_all")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub from: Target,
    /// … to these.
    #[serde(default = "Target::all", skip_serializing_if = "Target::is_all")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub to: Target,
}

impl Definition for Reset {
    const NAME: &str = "reset";
    const FAMILY: Family = Family::Network;
    const ABOUT: &str = "all messages that are on these links at this moment are lost";
    const EXAMPLE: &str = r#"{ reset = { from = "one", to = "all" } }"#;
    const NEEDS: Option<&str> = Some("it needs messages that are on their way at that moment");
    const HARMS: &[Harm] = &[Harm::CostsTime];

    fn draw(_: &DrawContext, draws: &mut Draws) -> Self {
        let (from, to) = draw::route(draws);
        Reset { from, to }
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Harmless
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", Route(&self.from, &self.to))
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("from", &mut self.from), ("to", &mut self.to)]
    }
}
