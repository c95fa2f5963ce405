use super::prelude::*;

/// Links carry a limited number of bytes per second. Messages wait in a queue, and are lost when it is full.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct Bandwidth {
    /// Bytes per second of each link.
    #[cfg_attr(feature = "schema", schemars(extend("x-unit" = "bytes per second")))]
    pub bytes_per_second: u64,
    /// Bytes that may wait before each link.
    #[cfg_attr(feature = "schema", schemars(extend("x-unit" = "bytes")))]
    pub queue_bytes: u64,
    /// Messages from these nodes …
    #[serde(default = "Target::all", skip_serializing_if = "Target::is_all")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub from: Target,
    /// … to these.
    #[serde(default = "Target::all", skip_serializing_if = "Target::is_all")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub to: Target,
}

impl Definition for Bandwidth {
    const NAME: &str = "bandwidth";
    const FAMILY: Family = Family::Network;
    const ABOUT: &str =
        "links carry a limited number of bytes per second; messages are lost when their queue is full";
    const EXAMPLE: &str =
        r#"{ bandwidth = { bytes-per-second = 100000, queue-bytes = 65536, from = "all", to = "all" } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(500), ms(5_000)));
    const IS_GRAY: bool = true;

    fn draw(cx: &DrawContext, draws: &mut Draws) -> Self {
        let (from, to) = draw::route(draws);
        // From a modem to a busy link: small enough to be felt by messages of a few dozen bytes.
        let bytes_per_second = log_uniform(draws, 2_000 / cx.strength.quarters(), 200_000) / 100 * 100;
        let queue_bytes = log_uniform(draws, 512, 65_536);
        Bandwidth { bytes_per_second, queue_bytes, from, to }
    }

    fn check(&self, check: &mut Checker<'_>) {
        if self.bytes_per_second == 0 {
            check.add("bytes-per-second", |path| {
                Problem::new(path, "a link without bandwidth is cut")
                    .expected("at least 1")
                    .help("`sever` and `isolate` cut links")
            });
        }
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Other
    }

    fn impact_without_losses(&self, effect: &Effect) -> Option<Impact> {
        Some(late(effect.delay))
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Bandwidth { bytes_per_second, queue_bytes, from, to } = self;
        write!(f, " {bytes_per_second} bytes/s, queues of {queue_bytes} bytes{}", Route(from, to))
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("from", &mut self.from), ("to", &mut self.to)]
    }
}
