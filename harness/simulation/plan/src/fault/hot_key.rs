use super::prelude::*;

/// Operations concentrate on one key.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct HotKey {
    /// The share of operations.
    pub share: Ratio,
}

impl Definition for HotKey {
    const NAME: &str = "hot-key";
    const FAMILY: Family = Family::Load;
    const ABOUT: &str = "operations concentrate on one key";
    const EXAMPLE: &str = "{ hot-key = { share = 0.8 } }";
    const LASTS: Option<(Duration, Duration)> = Some((ms(500), ms(5_000)));
    const IS_GRAY: bool = true;
    const HARMS: &[Harm] = &[Harm::Unnoticed];

    fn draw(_: &DrawContext, draws: &mut Draws) -> Self {
        HotKey { share: Ratio::from_percent(draws.between(5, 10) as u32 * 10) }
    }

    fn check(&self, check: &mut Checker<'_>) {
        if self.share.is_zero() {
            check.no_effect("share", "a share of 0 has no effect", super::check::SMALLEST_SHARE);
        }
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Harmless
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " for {} of operations", self.share)
    }
}
