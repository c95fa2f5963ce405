use super::prelude::*;

/// The program gets its stop signal, and is killed if it still runs after its grace period. It starts again when the fault ends. The fault
/// lasts at least until the program has stopped.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
#[non_exhaustive]
pub struct GracefulRestart {
    /// The nodes.
    pub target: Target,
}

impl GracefulRestart {
    /// The fault on these nodes.
    #[must_use]
    pub const fn new(target: Target) -> GracefulRestart {
        GracefulRestart { target }
    }
}

impl Definition for GracefulRestart {
    const NAME: &str = "graceful-restart";
    const FAMILY: Family = Family::Process;
    const ABOUT: &str = "the program gets its stop signal, and starts again; for programs";
    const EXAMPLE: &str = r#"{ graceful-restart = { target = "one" } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(10), ms(2_000)));
    const NEEDS: Option<&str> = Some("it needs a program that runs at that moment");
    const NEEDS_PROGRAMS: Option<&str> = Some("it has no processes on which a platform could act");
    const IS_OF_PLATFORM: bool = true;
    const HARMS: &[Harm] = &[Harm::StopsGracefully];

    fn draw(_: &DrawContext, draws: &mut Draws) -> Self {
        GracefulRestart {
            target: weighted(draws, &[(3, Target::One), (1, Target::Leader), (1, Target::All)]).clone(),
        }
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
