use super::prelude::*;

/// Messages take longer: `add` is drawn for each and added to the link's own latency.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct Delay {
    /// How much longer.
    pub add: Latency,
    /// The share of messages that are delayed; the others overtake them.
    #[serde(default = "every", skip_serializing_if = "is_every")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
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

impl Definition for Delay {
    const NAME: &str = "delay";
    const FAMILY: Family = Family::Network;
    const ABOUT: &str = "messages take longer, and overtake each other";
    const EXAMPLE: &str =
        r#"{ delay = { add = { constant = "100ms" }, rate = 0.5, from = "all", to = "all" } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(200), ms(5_000)));
    const IS_GRAY: bool = true;

    fn draw(cx: &DrawContext, draws: &mut Draws) -> Self {
        let (from, to) = draw::route(draws);
        let longest = log_uniform_span(draws, ms(20), cx.strength.of_span(ms(20), ms(1_000)));
        let rate = match draws.below(2) {
            0 => Ratio::ONE,
            _ => draw::rate(draws, 20_000, 500_000),
        };
        Delay { add: Latency::Uniform { min: Duration::ZERO, max: longest }, rate, from, to }
    }

    fn check(&self, check: &mut Checker<'_>) {
        check.latency("add", &self.add);
    }

    fn rate(&mut self) -> Option<&mut Ratio> {
        Some(&mut self.rate)
    }

    fn halved(&self) -> Vec<Fault> {
        steps(self, &[|it| it.add = half_latency(&it.add)])
    }

    fn impact(&self, latency: LongestLatency<'_>) -> Impact {
        // A few messages that come very late do no more harm than lost ones.
        let are_few = self.rate <= Ratio::from_percent(5);
        if are_few && self.add.longest() > latency() { lossy(self.rate) } else { late(self.add.longest()) }
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " ")?;
        if self.rate != Ratio::ONE {
            write!(f, "{} of ", self.rate)?;
        }
        write!(f, "messages{} by {}", Route(&self.from, &self.to), self.add)
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("from", &mut self.from), ("to", &mut self.to)]
    }
}
