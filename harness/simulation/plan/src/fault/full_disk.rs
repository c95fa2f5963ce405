use super::prelude::*;

/// There is no space left: writes that would grow a file or fill a hole in it fail.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct FullDisk {
    /// The nodes.
    pub target: Target,
}

impl Definition for FullDisk {
    const NAME: &str = "full-disk";
    const FAMILY: Family = Family::Disk;
    const ABOUT: &str = "there is no space left";
    const EXAMPLE: &str = r#"{ full-disk = { target = "one" } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(200), ms(3_000)));

    fn draw(_: &DrawContext, draws: &mut Draws) -> Self {
        FullDisk { target: draw::any_node(draws) }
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
