use super::prelude::*;

/// The node goes down, loses its whole disk, and rejoins under the same id when the fault ends.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct Wipe {
    /// The nodes.
    pub target: Target,
}

impl Definition for Wipe {
    const NAME: &str = "wipe";
    const FAMILY: Family = Family::Process;
    const ABOUT: &str = "the node loses its whole disk and rejoins under the same id";
    const EXAMPLE: &str = r#"{ wipe = { target = "one" } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(10), ms(3_000)));
    const DESTROYS: bool = true;
    const HARMS: &[Harm] = &[Harm::Damages, Harm::Wipes, Harm::StaysDown];

    fn draw(_: &DrawContext, draws: &mut Draws) -> Self {
        Wipe { target: draw::one_copy(draws) }
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Down
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " {}", self.target)
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("target", &mut self.target)]
    }
}
