use super::prelude::*;

/// The same as `graceful-restart`, but the container returns with another address, unless it has a fixed one.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
#[non_exhaustive]
pub struct NewAddress {
    /// The nodes.
    pub target: Target,
}

impl NewAddress {
    /// The fault on these nodes.
    #[must_use]
    pub const fn new(target: Target) -> NewAddress {
        NewAddress { target }
    }
}

impl Definition for NewAddress {
    const NAME: &str = "new-address";
    const FAMILY: Family = Family::Process;
    const ABOUT: &str = "the container stops, and returns with another address; for programs";
    const EXAMPLE: &str = r#"{ new-address = { target = "one" } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(10), ms(2_000)));
    const NEEDS: Option<&str> = Some("it needs a program that runs at that moment");
    const NEEDS_PROGRAMS: Option<&str> = Some("it has no processes on which a platform could act");
    const IS_OF_PLATFORM: bool = true;
    const HARMS: &[Harm] = &[Harm::StopsGracefully];

    fn draw(_: &DrawContext, draws: &mut Draws) -> Self {
        NewAddress {
            target: weighted(draws, &[(3, Target::One), (1, Target::Leader), (1, Target::All)]).clone(),
        }
    }

    fn simpler(&self) -> Vec<Fault> {
        vec![super::GracefulRestart::new(self.target.clone()).into()]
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
