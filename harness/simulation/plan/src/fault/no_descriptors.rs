use super::prelude::*;

/// Each call that would open a file, a socket or a pipe, or accept a connection, fails with `EMFILE`. Open descriptors keep working. If the
/// program exits because of that, it is started again.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
#[non_exhaustive]
pub struct NoDescriptors {
    /// The nodes.
    pub target: Target,
}

impl NoDescriptors {
    /// The fault on these nodes.
    #[must_use]
    pub const fn new(target: Target) -> NoDescriptors {
        NoDescriptors { target }
    }
}

impl Definition for NoDescriptors {
    const NAME: &str = "no-descriptors";
    const FAMILY: Family = Family::Process;
    const ABOUT: &str = "processes get no new descriptors; for programs";
    const EXAMPLE: &str = r#"{ no-descriptors = { target = "one" } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(100), ms(3_000)));
    const NEEDS: Option<&str> = Some("it needs a program that opens a file or a connection");
    const NEEDS_PROGRAMS: Option<&str> = Some("it has no processes on which a platform could act");
    const IS_OF_PLATFORM: bool = true;

    fn draw(_: &DrawContext, draws: &mut Draws) -> Self {
        NoDescriptors {
            target: weighted(draws, &[(3, Target::One), (1, Target::Leader), (1, Target::All)]).clone(),
        }
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Other
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " {}", self.target)
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("target", &mut self.target)]
    }
}
