use super::prelude::*;

/// Writes land at another place of their file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct MisdirectedWrite {
    /// The nodes.
    pub target: Target,
    /// The share of writes.
    #[serde(default = "every", skip_serializing_if = "is_every")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub rate: Ratio,
}

impl Definition for MisdirectedWrite {
    const NAME: &str = "misdirected-write";
    const FAMILY: Family = Family::Disk;
    const ABOUT: &str = "writes land at another place of their file";
    const EXAMPLE: &str = r#"{ misdirected-write = { target = "one", rate = 0.01 } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(200), ms(3_000)));
    const DESTROYS: bool = true;
    const HARMS: &[Harm] = &[Harm::Damages];

    fn draw(_: &DrawContext, draws: &mut Draws) -> Self {
        MisdirectedWrite { target: draw::one_copy(draws), rate: draw::rate(draws, 1_000, 100_000) }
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
        write!(f, " {}, {} of writes", self.target, self.rate)
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("target", &mut self.target)]
    }
}
