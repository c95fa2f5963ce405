use super::prelude::*;

/// The kernel lacks memory, and kills the process that uses most. The other processes keep running. If that ends the program, it is started
/// again.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
#[non_exhaustive]
pub struct OomKill {
    /// The nodes.
    pub target: Target,
}

impl OomKill {
    /// The fault on these nodes.
    #[must_use]
    pub const fn new(target: Target) -> OomKill {
        OomKill { target }
    }
}

impl Definition for OomKill {
    const NAME: &str = "oom-kill";
    const FAMILY: Family = Family::Process;
    const ABOUT: &str = "the process that uses most memory is killed; for programs";
    const EXAMPLE: &str = r#"{ oom-kill = { target = "one" } }"#;
    const NEEDS: Option<&str> = Some("it needs a program that runs at that moment");
    const NEEDS_PROGRAMS: Option<&str> = Some("it has no processes on which a platform could act");
    const IS_OF_PLATFORM: bool = true;

    fn draw(_: &DrawContext, draws: &mut Draws) -> Self {
        OomKill { target: draw::one_copy(draws) }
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
