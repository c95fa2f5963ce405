use super::prelude::*;

/// Syncs report success and make nothing durable.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct LyingSync {
    /// The nodes.
    pub target: Target,
    /// The share of syncs.
    #[serde(default = "every", skip_serializing_if = "is_every")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub rate: Ratio,
}

impl Definition for LyingSync {
    const NAME: &str = "lying-sync";
    const FAMILY: Family = Family::Disk;
    const ABOUT: &str = "syncs report success and make nothing durable";
    const EXAMPLE: &str = r#"{ lying-sync = { target = "one", rate = 0.5 } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(200), ms(5_000)));
    const DESTROYS: bool = true;
    const HARMS: &[Harm] = &[Harm::Damages, Harm::Unnoticed];

    fn draw(_: &DrawContext, draws: &mut Draws) -> Self {
        LyingSync { target: draw::one_copy(draws), rate: draw::rate(draws, 10_000, 1_000_000) }
    }

    fn check(&self, check: &mut Checker<'_>) {
        check.rate(self.rate);
    }

    fn rate(&mut self) -> Option<&mut Ratio> {
        Some(&mut self.rate)
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Other
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " {}, {} of syncs", self.target, self.rate)
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("target", &mut self.target)]
    }
}
