use super::prelude::*;

/// Syncs fail with an input/output error, after they have written any part of their changes. A power loss destroys the rest.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct FailSync {
    /// The nodes.
    pub target: Target,
    /// The share of syncs.
    pub rate: Ratio,
}

impl Definition for FailSync {
    const NAME: &str = "fail-sync";
    const FAMILY: Family = Family::Disk;
    const ABOUT: &str = "syncs fail, and what they covered may not be durable";
    const EXAMPLE: &str = r#"{ fail-sync = { target = "one", rate = 0.1 } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(200), ms(5_000)));

    fn draw(cx: &DrawContext, draws: &mut Draws) -> Self {
        FailSync {
            target: draw::any_node(draws),
            rate: draw::rate(draws, 1_000, cx.strength.of(1_000, 100_000)),
        }
    }

    fn check(&self, check: &mut Checker<'_>) {
        check.rate(self.rate);
    }

    fn rate(&mut self) -> Option<&mut Ratio> {
        Some(&mut self.rate)
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::DiskFails
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " {}, {} of syncs", self.target, self.rate)
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("target", &mut self.target)]
    }
}
