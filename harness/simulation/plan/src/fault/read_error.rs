use super::prelude::*;

/// Reads fail with an input/output error.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct ReadError {
    /// The nodes.
    pub target: Target,
    /// The share of reads.
    #[serde(default = "every", skip_serializing_if = "is_every")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub rate: Ratio,
}

impl Definition for ReadError {
    const NAME: &str = "read-error";
    const FAMILY: Family = Family::Disk;
    const ABOUT: &str = "reads fail";
    const EXAMPLE: &str = r#"{ read-error = { target = "one", rate = 0.1 } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(200), ms(3_000)));
    const NEEDS: Option<&str> =
        Some("it needs a node that reads while it is active, and many read only when they start");

    fn draw(_: &DrawContext, draws: &mut Draws) -> Self {
        ReadError { target: draw::any_node(draws), rate: draw::rate(draws, 1_000, 500_000) }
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
        write!(f, " {}, {} of reads", self.target, self.rate)
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("target", &mut self.target)]
    }
}
