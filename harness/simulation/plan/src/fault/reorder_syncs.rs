use super::prelude::*;

/// Syncs complete in another order than they were requested.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct ReorderSyncs {
    /// The nodes.
    pub target: Target,
    /// The longest time by which a sync is held back.
    pub within: Duration,
}

impl Definition for ReorderSyncs {
    const NAME: &str = "reorder-syncs";
    const FAMILY: Family = Family::Disk;
    const ABOUT: &str = "syncs complete in another order";
    const EXAMPLE: &str = r#"{ reorder-syncs = { target = "one", within = "50ms" } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(200), ms(5_000)));
    const IS_GRAY: bool = true;
    const HARMS: &[Harm] = &[Harm::Unnoticed];

    fn draw(cx: &DrawContext, draws: &mut Draws) -> Self {
        ReorderSyncs {
            target: draw::any_node(draws),
            within: log_uniform_span(draws, ms(2), cx.strength.of_span(ms(4), ms(200))),
        }
    }

    fn check(&self, check: &mut Checker<'_>) {
        check.span("within", self.within);
    }

    fn halved(&self) -> Vec<Fault> {
        steps(self, &[|it| it.within = half_span(it.within)])
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        late(self.within)
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " {} within {}", self.target, self.within)
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("target", &mut self.target)]
    }
}
