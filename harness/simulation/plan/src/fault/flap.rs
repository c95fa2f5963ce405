use super::Isolate;
use super::prelude::*;

/// Each target is cut off from every other node and connected again, repeatedly.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct Flap {
    /// The nodes or clients.
    pub target: Target,
    /// The time from one cut to the next.
    pub period: Duration,
    /// The part of each period during which it is cut off.
    #[serde(default = "half", skip_serializing_if = "is_half")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub share: Ratio,
    /// Which direction is cut, as seen from the target.
    #[serde(default, alias = "way", skip_serializing_if = "is_default")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub direction: Direction,
    /// Whether clients are cut off from the target as well.
    #[serde(default, skip_serializing_if = "is_default")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub clients: Clients,
}

impl Definition for Flap {
    const NAME: &str = "flap";
    const FAMILY: Family = Family::Network;
    const ABOUT: &str = "each target is repeatedly cut off and connected again";
    const EXAMPLE: &str = r#"{ flap = { target = "one", period = "500ms", share = 0.5, direction = "both", clients = "reach" } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(500), ms(5_000)));
    const NEEDS: Option<&str> = Some("it needs two nodes that talk to each other");
    const IS_GRAY: bool = true;

    fn draw(_: &DrawContext, draws: &mut Draws) -> Self {
        Flap {
            target: draw::cut_off(draws),
            period: log_uniform_span(draws, ms(20), ms(1_000)),
            share: Ratio::from_percent(draws.between(2, 8) as u32 * 10),
            direction: draw::direction(draws),
            clients: draw::clients(draws),
        }
    }

    fn check(&self, check: &mut Checker<'_>) {
        if self.period < Duration::from_micros(100) {
            check.add("period", |path| {
                let what = format!("a period of {} is too short", self.period);
                Problem::new(path, what).expected("at least 100us")
            });
        }
        check.span("period", self.period);
        if self.share.is_zero() || self.share == Ratio::ONE {
            check.add("share", |path| {
                Problem::new(path, format!("with a share of {}, the links never change", self.share))
                    .expected("more than 0 and less than 1")
                    .help("`isolate` cuts off all the time")
            });
        }
    }

    fn simpler(&self) -> Vec<Fault> {
        let Flap { target, direction, clients, .. } = self.clone();
        let mut found = vec![Isolate { target, direction, clients }.into()];
        found.extend(steps(self, &[|it| it.clients = Clients::Reach]));
        found
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Unreachable
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Flap { target, period, share, .. } = self;
        write!(
            f,
            " {target}, {share} of every {period}{}{}",
            direction(self.direction),
            clients(self.clients)
        )
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("target", &mut self.target)]
    }
}
