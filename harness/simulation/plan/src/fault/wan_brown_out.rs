use super::prelude::*;

/// Messages between regions take several times as long, and some are lost.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct WanBrownOut {
    /// How many times as long.
    #[cfg_attr(feature = "schema", schemars(extend("x-unit" = "times")))]
    pub factor: u32,
    /// The share of messages that are lost.
    #[serde(default = "none", skip_serializing_if = "Ratio::is_zero")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub loss: Ratio,
}

impl Definition for WanBrownOut {
    const NAME: &str = "wan-brown-out";
    const FAMILY: Family = Family::Region;
    const ABOUT: &str = "messages between regions take several times as long, and some are lost";
    const EXAMPLE: &str = "{ wan-brown-out = { factor = 5, loss = 0.05 } }";
    const LASTS: Option<(Duration, Duration)> = Some((ms(200), ms(5_000)));
    const IS_GRAY: bool = true;

    fn draw(cx: &DrawContext, draws: &mut Draws) -> Self {
        WanBrownOut {
            factor: log_uniform(draws, 2, cx.strength.of(3, 20)) as u32,
            loss: match draws.below(2) {
                0 => Ratio::ZERO,
                _ => draw::rate(draws, 1_000, 200_000),
            },
        }
    }

    fn check(&self, check: &mut Checker<'_>) {
        check.factor(self.factor, self.factor == 1 && self.loss.is_zero());
    }

    fn halved(&self) -> Vec<Fault> {
        steps(self, &[|it| it.factor = half_count(it.factor, 2)])
    }

    fn impact(&self, latency: LongestLatency<'_>) -> Impact {
        Impact::Degraded(self.loss, added(latency(), self.factor))
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " {} times as long, loses {}", self.factor, self.loss)
    }
}
