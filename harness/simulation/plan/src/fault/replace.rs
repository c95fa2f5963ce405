use super::prelude::*;

/// A deployment: each container stops gracefully, and a new one with a new address takes its place. Only its volumes remain. The
/// containers of a group take turns, and each waits until the one before is ready. The fault lasts until the last one has started.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
#[non_exhaustive]
pub struct Replace {
    /// The nodes.
    pub target: Target,
    /// Whether each new container gets the address of the old one, as it often does under Docker.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub keeps_address: bool,
}

impl Replace {
    /// The fault on these nodes.
    #[must_use]
    pub const fn new(target: Target) -> Replace {
        Replace { target, keeps_address: false }
    }
}

impl Definition for Replace {
    const NAME: &str = "replace";
    const FAMILY: Family = Family::Process;
    const ABOUT: &str = "one container after another is replaced, and keeps only its volumes; for programs";
    const EXAMPLE: &str = r#"{ replace = { target = "one" } }"#;
    const NEEDS: Option<&str> = Some("it needs a program that runs at that moment");
    const NEEDS_PROGRAMS: Option<&str> = Some("it has no processes on which a platform could act");
    const IS_OF_PLATFORM: bool = true;
    const HARMS: &[Harm] = &[Harm::StopsGracefully];

    fn draw(_: &DrawContext, draws: &mut Draws) -> Self {
        Replace::new(weighted(draws, &[(1, Target::One), (1, Target::All)]).clone())
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Down
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " {}{}", self.target, if self.keeps_address { ", with the same address" } else { "" })
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("target", &mut self.target)]
    }
}
