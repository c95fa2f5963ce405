use super::prelude::*;

/// One node after another goes down and restarts.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct RollingRestart {
    /// The nodes, in the order of their ids.
    pub target: Target,
    /// How long each is down.
    pub down: Duration,
    /// The time from one restart to the next crash.
    pub gap: Duration,
    /// What happens to writes that no sync has covered.
    #[serde(default = "power_loss")]
    pub unsynced: CrashLoss,
}

impl Definition for RollingRestart {
    const NAME: &str = "rolling-restart";
    const FAMILY: Family = Family::Process;
    const ABOUT: &str = "one node after another goes down and restarts";
    const EXAMPLE: &str =
        r#"{ rolling-restart = { target = "all", down = "200ms", gap = "500ms", unsynced = "nothing" } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(500), ms(5_000)));

    fn draw(_: &DrawContext, draws: &mut Draws) -> Self {
        RollingRestart {
            target: Target::All,
            down: log_uniform_span(draws, ms(10), ms(500)),
            gap: log_uniform_span(draws, ms(10), ms(1_000)),
            unsynced: draw::unsynced(draws),
        }
    }

    fn check(&self, check: &mut Checker<'_>) {
        check.span("down", self.down);
        check.span("gap", self.gap);
    }

    fn simpler(&self) -> Vec<Fault> {
        steps(
            self,
            &[
                |it| lose(&mut it.unsynced, CrashLoss::Nothing),
                |it| lose(&mut it.unsynced, CrashLoss::Everything),
            ],
        )
    }

    fn halved(&self) -> Vec<Fault> {
        steps(self, &[|it| it.down = half_span(it.down)])
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Down
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let RollingRestart { target, down, gap, .. } = self;
        write!(f, " {target}, down {down}, {gap} apart{}", unsynced(self.unsynced))
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("target", &mut self.target)]
    }
}
