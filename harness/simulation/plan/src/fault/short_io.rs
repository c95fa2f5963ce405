use super::prelude::*;

/// A call that was always interrupted would never wait.
const MOST_INTERRUPTED: Ratio = Ratio::from_percent(90);

/// Reads and writes of TCP connections transfer fewer bytes than they could, and calls that would wait fail with `EINTR`. This happens only
/// where Linux can do the same, so a correct program notices nothing.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
#[non_exhaustive]
pub struct ShortIo {
    /// The nodes.
    pub target: Target,
    /// The share of reads and writes that are short.
    #[serde(default = "half")]
    pub short: Ratio,
    /// The share of waits that are interrupted, at most 0.9.
    #[serde(default = "half")]
    pub interrupted: Ratio,
}

impl ShortIo {
    /// Shortens and interrupts half of the calls of these nodes.
    #[must_use]
    pub fn new(target: Target) -> ShortIo {
        ShortIo { target, short: half(), interrupted: half() }
    }
}

impl Definition for ShortIo {
    const NAME: &str = "short-io";
    const FAMILY: Family = Family::Process;
    const ABOUT: &str = "reads and writes of connections are short, and waits are interrupted; for programs";
    const EXAMPLE: &str = r#"{ short-io = { target = "all", short = 0.5, interrupted = 0.5 } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(500), ms(5_000)));
    const NEEDS: Option<&str> =
        Some("it needs a program that uses TCP, or waits in a call that a signal can interrupt");
    const NEEDS_PROGRAMS: Option<&str> = Some("it makes no system calls");
    const HARMS: &[Harm] = &[Harm::Unnoticed];

    fn draw(cx: &DrawContext, draws: &mut Draws) -> Self {
        let mut rate = || draw::rate(draws, 20_000, cx.strength.of(100_000, 600_000));
        ShortIo { short: rate(), interrupted: rate(), target: draw::any_node(draws) }
    }

    fn check(&self, check: &mut Checker<'_>) {
        if self.short.is_zero() && self.interrupted.is_zero() {
            check.no_effect("short", "with both shares at 0, the fault has no effect", "more than 0");
        }
        if self.interrupted > MOST_INTERRUPTED {
            check.add("interrupted", |path| {
                Problem::new(path, "the program could hardly wait").expected("at most 0.9")
            });
        }
    }

    fn simpler(&self) -> Vec<Fault> {
        steps(self, &[|it| it.interrupted = Ratio::ZERO, |it| it.short = Ratio::ZERO])
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Harmless
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " {}, {} short, {} interrupted", self.target, self.short, self.interrupted)
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("target", &mut self.target)]
    }
}
