use super::prelude::*;

/// All nodes of a region go down together, and restart when the fault ends.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct RegionOutage {
    /// Its name; drawn, if not given.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub region: Option<String>,
    /// What happens to writes that no sync has covered.
    #[serde(default = "power_loss")]
    pub unsynced: CrashLoss,
}

impl Definition for RegionOutage {
    const NAME: &str = "region-outage";
    const FAMILY: Family = Family::Region;
    const ABOUT: &str = "all nodes of a region go down together";
    const EXAMPLE: &str = r#"{ region-outage = { region = "eu-west", unsynced = { sectors = 0.5 } } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(10), ms(3_000)));
    const HARMS: &[Harm] = &[Harm::StaysDown, Harm::TakesRegion];

    fn draw(_: &DrawContext, draws: &mut Draws) -> Self {
        RegionOutage { region: None, unsynced: draw::unsynced(draws) }
    }

    fn simpler(&self) -> Vec<Fault> {
        steps(
            self,
            &[
                |it| lose(&mut it.unsynced, CrashLoss::Nothing),
                |it| lose(&mut it.unsynced, CrashLoss::Everything),
            ],
        )
    }

    fn region(&self) -> Option<&str> {
        self.region.as_deref()
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Down
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " {}{}", drawn(self.region.as_deref(), "region"), unsynced(self.unsynced))
    }
}
