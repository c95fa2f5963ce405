use super::Crash;
use super::prelude::*;

/// The node goes down, restarts, and goes down again before it has recovered, repeatedly. A recovery ends when all syncs of the node have
/// completed and it waits for no other node.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct CrashInRecovery {
    /// The nodes.
    pub target: Target,
    /// How many effects of each recovery happen before the node goes down again, through all steps of the recovery; if it has fewer,
    /// the crash happens at its end. Emitted events do not count. Either this or `every`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", schemars(extend("x-unit" = "effects")))]
    pub after_effects: Option<u32>,
    /// Whether each position is tried once instead: the crashes happen after the first write or completed sync of a recovery, after the
    /// second of the next, and so on, until a recovery has no more.
    #[serde(default, skip_serializing_if = "is_default")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub every: bool,
    /// The time from each crash to the restart.
    pub down: Duration,
    /// How many crashes at most, including the first. If not given: 2, or with `every` as many as there are positions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", schemars(extend("x-unit" = "times")))]
    pub times: Option<u32>,
    /// What the first crash does to writes that no sync has covered; the same as the others, if not given.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_unsynced: Option<CrashLoss>,
    /// What happens to writes that no sync has covered.
    #[serde(default = "any_loss")]
    pub unsynced: CrashLoss,
}

const fn any_loss() -> CrashLoss {
    CrashLoss::Any
}

impl Definition for CrashInRecovery {
    const NAME: &str = "crash-in-recovery";
    const FAMILY: Family = Family::Process;
    const ABOUT: &str = "the node goes down again while it recovers, repeatedly";
    const EXAMPLE: &str = r#"{ crash-in-recovery = { target = "one", every = true, down = "50ms", first-unsynced = "nothing", unsynced = { sectors = 0.5 } } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(500), ms(5_000)));

    fn draw(_: &DrawContext, draws: &mut Draws) -> Self {
        let every = draws.below(4) == 0;
        CrashInRecovery {
            target: draw::any_node(draws),
            after_effects: (!every).then(|| log_uniform(draws, 1, 64) as u32 - 1),
            every,
            down: log_uniform_span(draws, ms(10), ms(300)),
            times: (!every).then(|| draws.between(2, 4) as u32),
            first_unsynced: Some(draw::unsynced(draws)),
            unsynced: draw::unsynced(draws),
        }
    }

    fn check(&self, check: &mut Checker<'_>) {
        if let Some(times) = self.times.filter(|times| !(2..=1_000).contains(times)) {
            check.add("times", |path| {
                Problem::new(path, format!("{times} crashes are out of range"))
                    .expected("from 2 to 1000")
                    .help("`crash` takes a node down once")
            });
        }
        if self.every == self.after_effects.is_some() {
            let what = match self.every {
                true => "`after-effects` and `every` exclude each other",
                false => "the position of the crash is missing",
            };
            check.add("after-effects", |path| {
                Problem::new(path, what)
                    .expected("either `after-effects = 3`, or `every = true` to try each position once")
            });
        }
        check.span("down", self.down);
    }

    fn simpler(&self) -> Vec<Fault> {
        let CrashInRecovery { target, unsynced, .. } = self.clone();
        let mut found = vec![Crash { target, after_effects: None, unsynced }.into()];
        found.extend(steps(
            self,
            &[
                |it| lose(&mut it.unsynced, CrashLoss::Nothing),
                |it| lose(&mut it.unsynced, CrashLoss::Everything),
                |it| it.first_unsynced = None,
            ],
        ));
        found
    }

    fn halved(&self) -> Vec<Fault> {
        steps(self, &[|it| it.times = it.times.map(|times| half_count(times, 2))])
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Down
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " {}", self.target)?;
        if let Some(times) = self.times {
            write!(f, " {}", counted(times, "time"))?;
        }
        match self.after_effects {
            Some(effects) if !self.every => write!(f, " after {}", counted(effects, "effect"))?,
            _ => f.write_str(" after each write and sync")?,
        }
        write!(f, ", down {}", self.down)?;
        if let Some(first) = self.first_unsynced.filter(|first| *first != self.unsynced) {
            write!(f, "{}, then", unsynced(first))?;
        }
        f.write_str(&unsynced(self.unsynced))
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("target", &mut self.target)]
    }
}
