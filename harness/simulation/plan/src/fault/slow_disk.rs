use super::prelude::*;

/// Syncs take longer.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct SlowDisk {
    /// The nodes.
    pub target: Target,
    /// How long a sync takes.
    pub sync: Latency,
}

impl Definition for SlowDisk {
    const NAME: &str = "slow-disk";
    const FAMILY: Family = Family::Disk;
    const ABOUT: &str = "syncs take longer";
    const EXAMPLE: &str = r#"{ slow-disk = { target = "one", sync = { constant = "200ms" } } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(200), ms(5_000)));
    const IS_GRAY: bool = true;
    const HARMS: &[Harm] = &[Harm::HoldsUp];

    fn draw(cx: &DrawContext, draws: &mut Draws) -> Self {
        let sync = log_uniform_span(draws, ms(10), cx.strength.of_span(ms(10), ms(500)));
        SlowDisk {
            target: draw::any_node(draws),
            sync: Latency::Uniform { min: sync / 2, max: sync + sync / 2 },
        }
    }

    fn check(&self, check: &mut Checker<'_>) {
        check.latency("sync", &self.sync);
    }

    fn halved(&self) -> Vec<Fault> {
        steps(self, &[|it| it.sync = half_latency(&it.sync)])
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        late(self.sync.longest())
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " {}, sync takes {}", self.target, self.sync)
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("target", &mut self.target)]
    }
}
