use super::prelude::*;

/// The next syncs fail, and later ones succeed.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct FailSyncOnce {
    /// The nodes.
    pub target: Target,
    /// How many syncs fail.
    #[serde(default = "once", skip_serializing_if = "is_once")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    #[cfg_attr(feature = "schema", schemars(extend("x-unit" = "times")))]
    pub times: u32,
}

impl Definition for FailSyncOnce {
    const NAME: &str = "fail-sync-once";
    const FAMILY: Family = Family::Disk;
    const ABOUT: &str = "the next syncs fail, and later ones succeed";
    const EXAMPLE: &str = r#"{ fail-sync-once = { target = "one", times = 1 } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(200), ms(5_000)));

    fn draw(_: &DrawContext, draws: &mut Draws) -> Self {
        FailSyncOnce { target: draw::any_node(draws), times: draws.between(1, 3) as u32 }
    }

    fn check(&self, check: &mut Checker<'_>) {
        if self.times == 0 {
            check.add("times", |path| {
                Problem::new(path, "with 0 times, no sync fails").expected("at least 1")
            });
        }
    }

    fn halved(&self) -> Vec<Fault> {
        steps(self, &[|it| it.times = half_count(it.times, 1)])
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::DiskFails
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " {}, {}", self.target, counted(self.times, "sync"))
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("target", &mut self.target)]
    }
}
