use super::prelude::*;

/// The node goes down, and restarts when the fault ends.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct Crash {
    /// The nodes.
    pub target: Target,
    /// If given, the crash waits for the target's next step that has effects, and lets only this many of them happen: a crash between
    /// two system calls. Emitted events do not count.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", schemars(extend("x-unit" = "effects")))]
    pub after_effects: Option<u32>,
    /// What happens to writes that no sync has covered.
    #[serde(default = "power_loss")]
    pub unsynced: CrashLoss,
}

impl Definition for Crash {
    const NAME: &str = "crash";
    const FAMILY: Family = Family::Process;
    const ABOUT: &str = "the node goes down, perhaps in the middle of a step, and restarts";
    const EXAMPLE: &str =
        r#"{ crash = { target = "one", after-effects = 2, unsynced = { sectors = 0.5 } } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(10), ms(3_000)));
    const HARMS: &[Harm] = &[Harm::StaysDown];

    fn draw(_: &DrawContext, draws: &mut Draws) -> Self {
        let target = weighted(
            draws,
            &[
                (6, Target::Leader),
                (4, Target::One),
                (2, Target::Follower),
                (2, Target::Minority),
                // Systems promise to survive the loss of unsynced writes on any number of nodes at once.
                (3, Target::Majority),
                (2, Target::All),
            ],
        )
        .clone();
        let after_effects = match draws.below(2) {
            0 => None,
            _ => Some(draws.below(8) as u32),
        };
        Crash { target, after_effects, unsynced: draw::unsynced(draws) }
    }

    fn simpler(&self) -> Vec<Fault> {
        steps(
            self,
            &[
                |it| it.after_effects = None,
                |it| lose(&mut it.unsynced, CrashLoss::Nothing),
                |it| lose(&mut it.unsynced, CrashLoss::Everything),
            ],
        )
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Down
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " {}", self.target)?;
        if let Some(effects) = self.after_effects {
            write!(f, " after {} of a step", counted(effects, "effect"))?;
        }
        f.write_str(&unsynced(self.unsynced))
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("target", &mut self.target)]
    }
}
