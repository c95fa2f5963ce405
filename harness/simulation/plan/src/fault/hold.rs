use super::prelude::*;

/// Messages are held back until something happens or the fault ends, and then arrive late.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct Hold {
    /// The share of messages.
    #[serde(default = "every", skip_serializing_if = "is_every")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub rate: Ratio,
    /// What releases them before the fault ends.
    #[serde(default, skip_serializing_if = "is_default")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub until: Release,
    /// Messages from these nodes …
    #[serde(default = "Target::all", skip_serializing_if = "Target::is_all")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub from: Target,
    /// … to these.
    #[serde(default = "Target::all", skip_serializing_if = "Target::is_all")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub to: Target,
}

impl Definition for Hold {
    const NAME: &str = "hold";
    const FAMILY: Family = Family::Network;
    const ABOUT: &str = "messages are held back until a leader, a point or the fault's end releases them";
    const EXAMPLE: &str = r#"{ hold = { rate = 0.5, until = "leader", from = "all", to = "all" } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(500), ms(5_000)));

    fn draw(cx: &DrawContext, draws: &mut Draws) -> Self {
        let (from, to) = draw::route(draws);
        let until = weighted(draws, &[(1, Release::Lifted), (2, Release::Leader)]).clone();
        Hold { rate: draw::rate(draws, 10_000, cx.strength.of(10_000, 500_000)), until, from, to }
    }

    fn check(&self, check: &mut Checker<'_>) {
        check.rate(self.rate);
    }

    fn rate(&mut self) -> Option<&mut Ratio> {
        Some(&mut self.rate)
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        lossy(self.rate)
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " {} of messages{}", self.rate, Route(&self.from, &self.to))?;
        match &self.until {
            Release::Lifted => Ok(()),
            Release::Leader => f.write_str(" until the next leader"),
            Release::Point(point) => write!(f, " until point {point}"),
        }
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("from", &mut self.from), ("to", &mut self.to)]
    }
}
