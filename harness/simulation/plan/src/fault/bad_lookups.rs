use super::prelude::*;

/// The resolver of a node answers late, or with the error `SERVFAIL`. An answer that is later than the program waits is as good as lost.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
#[non_exhaustive]
pub struct BadLookups {
    /// The nodes that ask.
    pub target: Target,
    /// The share of their questions that it hits.
    #[serde(default = "every", skip_serializing_if = "is_every")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub rate: Ratio,
    /// How late the answers are.
    #[serde(default)]
    pub delay: Duration,
    /// Whether the answers are errors.
    #[serde(default, skip_serializing_if = "is_default")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub fails: bool,
}

impl BadLookups {
    /// All lookups of these nodes take this long.
    #[must_use]
    pub fn slow(target: Target, delay: Duration) -> BadLookups {
        BadLookups { target, rate: every(), delay, fails: false }
    }

    /// All lookups of these nodes fail at once.
    #[must_use]
    pub fn failing(target: Target) -> BadLookups {
        BadLookups { fails: true, ..BadLookups::slow(target, Duration::ZERO) }
    }
}

impl Definition for BadLookups {
    const NAME: &str = "bad-lookups";
    const FAMILY: Family = Family::Process;
    const ABOUT: &str = "lookups of names are slow, or fail; for programs";
    const EXAMPLE: &str = r#"{ bad-lookups = { target = "all", rate = 0.5, delay = "2s", fails = true } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(500), ms(8_000)));
    const NEEDS: Option<&str> = Some("it needs a program that looks up a name which is not in /etc/hosts");
    const NEEDS_PROGRAMS: Option<&str> = Some("it looks up no names");
    const IS_OF_PLATFORM: bool = true;

    fn draw(cx: &DrawContext, draws: &mut Draws) -> Self {
        let (target, longest) = (draw::any_node(draws), cx.strength.of_span(ms(2_000), ms(8_000)));
        let rate = if draws.below(3) == 0 { half() } else { every() };
        match draws.below(3) {
            0 => BadLookups { rate, ..BadLookups::failing(target) },
            _ => BadLookups {
                rate,
                ..BadLookups::slow(target, log_uniform_span(draws, ms(200), longest).rounded())
            },
        }
    }

    fn check(&self, check: &mut Checker<'_>) {
        check.rate(self.rate);
        check.span("delay", self.delay);
        if self.delay.is_zero() && !self.fails {
            check.no_effect("delay", "without a delay or `fails`, the fault has no effect", "such as \"2s\"");
        }
    }

    fn halved(&self) -> Vec<Fault> {
        steps(self, &[|it| it.delay = half_span(it.delay)])
    }

    fn rate(&mut self) -> Option<&mut Ratio> {
        Some(&mut self.rate)
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Other
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " {}, {} {}", self.target, self.rate, if self.fails { "fail" } else { "answered" })?;
        if self.delay.is_zero() { Ok(()) } else { write!(f, " after {}", self.delay) }
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("target", &mut self.target)]
    }
}
