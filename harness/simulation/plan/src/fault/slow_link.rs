use super::prelude::*;

/// Messages take several times as long.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct SlowLink {
    /// How many times as long.
    #[cfg_attr(feature = "schema", schemars(extend("x-unit" = "times")))]
    pub factor: u32,
    /// Messages from these nodes …
    #[serde(default = "Target::all", skip_serializing_if = "Target::is_all")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub from: Target,
    /// … to these.
    #[serde(default = "Target::all", skip_serializing_if = "Target::is_all")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub to: Target,
}

impl Definition for SlowLink {
    const NAME: &str = "slow-link";
    const FAMILY: Family = Family::Network;
    const ABOUT: &str = "messages take several times as long";
    const EXAMPLE: &str = r#"{ slow-link = { factor = 10, from = "one", to = "all" } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(200), ms(5_000)));
    const IS_GRAY: bool = true;

    fn draw(cx: &DrawContext, draws: &mut Draws) -> Self {
        let (from, to) = draw::route(draws);
        SlowLink { factor: log_uniform(draws, 2, cx.strength.of(4, 64)) as u32, from, to }
    }

    fn check(&self, check: &mut Checker<'_>) {
        check.factor(self.factor, self.factor == 1);
    }

    fn halved(&self) -> Vec<Fault> {
        steps(self, &[|it| it.factor = half_count(it.factor, 2)])
    }

    fn impact(&self, latency: LongestLatency<'_>) -> Impact {
        late(added(latency(), self.factor))
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " {} times as long{}", self.factor, Route(&self.from, &self.to))
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("from", &mut self.from), ("to", &mut self.to)]
    }
}
