use super::Crash;
use super::prelude::*;

/// The node goes down when it reaches a named point for the nth time since the fault began.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct CrashAtPoint {
    /// The nodes.
    pub target: Target,
    /// The point's label: what the code under test passes to `point("…")`. Any point, if not given.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub point: Option<String>,
    /// At which visit, from 1.
    #[serde(default = "once", skip_serializing_if = "is_once")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    #[cfg_attr(feature = "schema", schemars(extend("x-unit" = "visits")))]
    pub nth: u32,
    /// What happens to writes that no sync has covered.
    #[serde(default = "power_loss")]
    pub unsynced: CrashLoss,
}

impl Definition for CrashAtPoint {
    const NAME: &str = "crash-at-point";
    const FAMILY: Family = Family::Process;
    const ABOUT: &str = r#"the node goes down where its code calls point("…")"#;
    const EXAMPLE: &str = r#"{ crash-at-point = { target = "leader", point = "before-reply", nth = 1, unsynced = { sectors = 0.5 } } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(200), ms(3_000)));
    const NEEDS: Option<&str> = Some("it needs code that calls `point(\"…\")`");

    fn applies_to(participants: &Participants) -> bool {
        !participants.facts.has_operating_system
    }

    fn draw(_: &DrawContext, draws: &mut Draws) -> Self {
        CrashAtPoint {
            target: draw::any_node(draws),
            point: None,
            nth: log_uniform(draws, 1, 8) as u32,
            unsynced: draw::unsynced(draws),
        }
    }

    fn check(&self, check: &mut Checker<'_>) {
        if self.nth == 0 {
            check.add("nth", |path| Problem::new(path, "visits are counted from 1").expected("at least 1"));
        }
    }

    fn simpler(&self) -> Vec<Fault> {
        let CrashAtPoint { target, unsynced, .. } = self.clone();
        let mut found = vec![Crash { target, after_effects: None, unsynced }.into()];
        found.extend(steps(
            self,
            &[
                |it| lose(&mut it.unsynced, CrashLoss::Nothing),
                |it| lose(&mut it.unsynced, CrashLoss::Everything),
            ],
        ));
        found
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Down
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let point =
            self.point.as_ref().map_or_else(|| "any point".to_owned(), |label| format!("point {label}"));
        write!(f, " {} at visit {} of {point}{}", self.target, self.nth, unsynced(self.unsynced))
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("target", &mut self.target)]
    }
}
