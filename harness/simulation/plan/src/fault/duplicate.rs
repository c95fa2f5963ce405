use super::prelude::*;

/// Messages arrive twice, the second time later.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct Duplicate {
    /// The share of messages.
    pub rate: Ratio,
    /// Messages from these nodes …
    #[serde(default = "Target::all", skip_serializing_if = "Target::is_all")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub from: Target,
    /// … to these.
    #[serde(default = "Target::all", skip_serializing_if = "Target::is_all")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub to: Target,
}

impl Definition for Duplicate {
    const NAME: &str = "duplicate";
    const FAMILY: Family = Family::Network;
    const ABOUT: &str = "messages arrive twice";
    const EXAMPLE: &str = r#"{ duplicate = { rate = 0.05, from = "all", to = "all" } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(200), ms(5_000)));
    const HARMS: &[Harm] = &[Harm::Unnoticed];

    fn draw(cx: &DrawContext, draws: &mut Draws) -> Self {
        let (from, to) = draw::route(draws);
        Duplicate { rate: draw::rate(draws, 10_000, cx.strength.of(10_000, 500_000)), from, to }
    }

    fn check(&self, check: &mut Checker<'_>) {
        check.rate(self.rate);
    }

    fn rate(&mut self) -> Option<&mut Ratio> {
        Some(&mut self.rate)
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Harmless
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " {} of messages{}", self.rate, Route(&self.from, &self.to))
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("from", &mut self.from), ("to", &mut self.to)]
    }
}
