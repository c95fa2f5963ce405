use super::prelude::*;

/// Bits of durable data flip, once. Deleted files are not hit.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct BitRot {
    /// The nodes.
    pub target: Target,
    /// How many bits.
    #[cfg_attr(feature = "schema", schemars(extend("x-unit" = "bits")))]
    pub bits: u32,
}

impl Definition for BitRot {
    const NAME: &str = "bit-rot";
    const FAMILY: Family = Family::Disk;
    const ABOUT: &str = "bits of durable data flip";
    const EXAMPLE: &str = r#"{ bit-rot = { target = "one", bits = 1 } }"#;
    const DESTROYS: bool = true;
    const HARMS: &[Harm] = &[Harm::Damages];

    fn draw(_: &DrawContext, draws: &mut Draws) -> Self {
        BitRot { target: draw::one_copy(draws), bits: draws.between(1, 8) as u32 }
    }

    fn check(&self, check: &mut Checker<'_>) {
        check.bits(self.bits);
    }

    fn halved(&self) -> Vec<Fault> {
        steps(self, &[|it| it.bits = half_count(it.bits, 1)])
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Other
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " {}, {}", self.target, counted(self.bits, "bit"))
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("target", &mut self.target)]
    }
}
