use super::prelude::*;

/// Clients invoke several times as many operations.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct Surge {
    /// How many times as many.
    #[cfg_attr(feature = "schema", schemars(extend("x-unit" = "times")))]
    pub factor: u32,
}

impl Definition for Surge {
    const NAME: &str = "surge";
    const FAMILY: Family = Family::Load;
    const ABOUT: &str = "clients invoke more operations";
    const EXAMPLE: &str = "{ surge = { factor = 5 } }";
    const LASTS: Option<(Duration, Duration)> = Some((ms(500), ms(5_000)));
    const IS_GRAY: bool = true;
    const HARMS: &[Harm] = &[Harm::CostsTime];

    fn draw(cx: &DrawContext, draws: &mut Draws) -> Self {
        Surge { factor: log_uniform(draws, 2, cx.strength.of(3, 10)) as u32 }
    }

    fn check(&self, check: &mut Checker<'_>) {
        check.factor(self.factor, self.factor == 1);
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Harmless
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " of {} times the usual rate", self.factor)
    }
}
