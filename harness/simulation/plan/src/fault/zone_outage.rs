use super::prelude::*;

/// All nodes of a zone go down together, and restart when the fault ends.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct ZoneOutage {
    /// Its name; drawn, if not given.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub zone: Option<String>,
    /// What happens to writes that no sync has covered.
    #[serde(default = "power_loss")]
    pub unsynced: CrashLoss,
}

impl Definition for ZoneOutage {
    const NAME: &str = "zone-outage";
    const FAMILY: Family = Family::Region;
    const ABOUT: &str = "all nodes of a zone go down together";
    const EXAMPLE: &str = r#"{ zone-outage = { zone = "eu-west/a", unsynced = { sectors = 0.5 } } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(10), ms(3_000)));
    const HARMS: &[Harm] = &[Harm::StaysDown, Harm::TakesZone];

    fn draw(_: &DrawContext, draws: &mut Draws) -> Self {
        ZoneOutage { zone: None, unsynced: draw::unsynced(draws) }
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

    fn zone(&self) -> Option<&str> {
        self.zone.as_deref()
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Down
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " {}{}", drawn(self.zone.as_deref(), "zone"), unsynced(self.unsynced))
    }
}
