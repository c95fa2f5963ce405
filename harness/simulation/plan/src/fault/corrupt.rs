use super::prelude::*;

/// Bits of encoded messages flip. Needs `wire = true`; messages that no longer decode are dropped.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct Corrupt {
    /// The share of messages.
    #[serde(default = "every", skip_serializing_if = "is_every")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub rate: Ratio,
    /// How many bits of a message flip.
    #[serde(default = "once", skip_serializing_if = "is_once")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    #[cfg_attr(feature = "schema", schemars(extend("x-unit" = "bits")))]
    pub bits: u32,
    /// Messages from these nodes …
    #[serde(default = "Target::all", skip_serializing_if = "Target::is_all")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub from: Target,
    /// … to these.
    #[serde(default = "Target::all", skip_serializing_if = "Target::is_all")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub to: Target,
}

impl Definition for Corrupt {
    const NAME: &str = "corrupt";
    const FAMILY: Family = Family::Network;
    const ABOUT: &str =
        "bits of messages flip; messages that no longer decode are dropped (needs wire = true)";
    const EXAMPLE: &str = r#"{ corrupt = { rate = 0.01, bits = 1, from = "all", to = "all" } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(200), ms(5_000)));
    const NEEDS: Option<&str> = Some("it needs `wire = true`");

    fn draw(cx: &DrawContext, draws: &mut Draws) -> Self {
        let (from, to) = draw::route(draws);
        let rate = draw::rate(draws, 1_000, cx.strength.of(1_000, 200_000));
        Corrupt { rate, bits: draws.between(1, 3) as u32, from, to }
    }

    fn check(&self, check: &mut Checker<'_>) {
        check.bits(self.bits);
    }

    fn rate(&mut self) -> Option<&mut Ratio> {
        Some(&mut self.rate)
    }

    fn halved(&self) -> Vec<Fault> {
        steps(self, &[|it| it.bits = half_count(it.bits, 1)])
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        lossy(self.rate)
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            " {} in {} of messages{}",
            counted(self.bits, "bit"),
            self.rate,
            Route(&self.from, &self.to)
        )
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("from", &mut self.from), ("to", &mut self.to)]
    }
}
