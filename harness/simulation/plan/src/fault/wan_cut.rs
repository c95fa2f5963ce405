use super::prelude::*;

/// A region is cut off from all others, clients' regions too.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct WanCut {
    /// Its name; drawn, if not given.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub region: Option<String>,
    /// Which direction is cut, as seen from the region.
    #[serde(default, alias = "way", skip_serializing_if = "is_default")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub direction: Direction,
}

impl Definition for WanCut {
    const NAME: &str = "wan-cut";
    const FAMILY: Family = Family::Region;
    const ABOUT: &str = "a region is cut off from all others";
    const EXAMPLE: &str = r#"{ wan-cut = { region = "eu-west", direction = "both" } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(50), ms(5_000)));
    const HARMS: &[Harm] = &[Harm::TakesRegion];

    fn draw(_: &DrawContext, draws: &mut Draws) -> Self {
        WanCut { region: None, direction: draw::direction(draws) }
    }

    fn region(&self) -> Option<&str> {
        self.region.as_deref()
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Unreachable
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " {}{}", drawn(self.region.as_deref(), "region"), direction(self.direction))
    }
}
