use super::prelude::*;

/// Clocks run faster or slower; timers follow the monotonic one.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct ClockDrift {
    /// The nodes or clients.
    pub target: Target,
    /// By how many millionths faster (+) or slower (−).
    #[cfg_attr(feature = "schema", schemars(extend("x-unit" = "ppm")))]
    pub ppm: i32,
    /// Which clock.
    #[serde(default, skip_serializing_if = "is_default")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub clock: Clock,
}

impl Definition for ClockDrift {
    const NAME: &str = "clock-drift";
    const FAMILY: Family = Family::Clock;
    const ABOUT: &str = "clocks, and so timers, run faster or slower";
    const EXAMPLE: &str = r#"{ clock-drift = { target = "one", ppm = 200, clock = "both" } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(1_000), ms(10_000)));
    const IS_GRAY: bool = true;
    const HARMS: &[Harm] = &[Harm::HoldsUp, Harm::CostsTime, Harm::Unnoticed];

    fn draw(cx: &DrawContext, draws: &mut Draws) -> Self {
        let target = draw::any_node(draws);
        let bound = u64::from(cx.clocks.drift_ppm_max);
        let most = cx.strength.of(1, bound).min(bound).min(1_000_000);
        let ppm = log_uniform(draws, 1, most) as i32;
        let ppm = match draws.below(2) {
            0 => ppm,
            _ => -ppm,
        };
        ClockDrift { target, ppm, clock: Clock::Both }
    }

    fn check(&self, check: &mut Checker<'_>) {
        match self.ppm {
            0 => check.no_effect("ppm", "a drift of 0 ppm has no effect", "such as 200"),
            ppm if ppm.unsigned_abs() > 500_000 => check.add("ppm", |path| {
                Problem::new(path, format!("a drift of {ppm} ppm is out of range"))
                    .expected("from -500000 to 500000")
            }),
            _ => {}
        }
    }

    fn simpler(&self) -> Vec<Fault> {
        steps(self, &[|it| only_wall(&mut it.clock)])
    }

    fn halved(&self) -> Vec<Fault> {
        steps(self, &[|it| it.ppm = if it.ppm.unsigned_abs() >= 200 { it.ppm / 2 } else { it.ppm }])
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Harmless
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " {} by {:+} ppm{}", self.target, self.ppm, clock(self.clock))
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("target", &mut self.target)]
    }
}
