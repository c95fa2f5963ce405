use super::prelude::*;

/// Syncs do not complete until the fault ends.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct StallDisk {
    /// The nodes.
    pub target: Target,
}

impl Definition for StallDisk {
    const NAME: &str = "stall-disk";
    const FAMILY: Family = Family::Disk;
    const ABOUT: &str = "syncs do not complete until the fault ends";
    const EXAMPLE: &str = r#"{ stall-disk = { target = "one" } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(50), ms(3_000)));
    const IS_GRAY: bool = true;
    const HARMS: &[Harm] = &[Harm::HoldsUp];

    fn draw(_: &DrawContext, draws: &mut Draws) -> Self {
        StallDisk { target: draw::any_node(draws) }
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::DiskFails
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " {}", self.target)
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("target", &mut self.target)]
    }
}
