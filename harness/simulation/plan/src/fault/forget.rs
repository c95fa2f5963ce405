use super::prelude::*;

/// A NAT or a balancer between nodes silently forgets the TCP connections that are idle at this moment. Their packets vanish for the rest of the
/// run, and new connections work. The fault stands for a silence as long as `timeout`, so it spares connections with more frequent keepalives.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
#[non_exhaustive]
pub struct Forget {
    /// The connections between these nodes …
    #[serde(default = "Target::all", skip_serializing_if = "Target::is_all")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub from: Target,
    /// … and these, whichever has opened them.
    #[serde(default = "Target::all", skip_serializing_if = "Target::is_all")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub to: Target,
    /// A connection is idle if it has carried no packet for this long.
    #[serde(default = "idle")]
    pub idle: Duration,
    /// It is kept if one of its ends sends a keepalive after a shorter silence than this. With 0, keepalives keep none.
    #[serde(default = "timeout")]
    pub timeout: Duration,
}

impl Forget {
    /// Forgets the idle connections between these nodes.
    #[must_use]
    pub const fn new(from: Target, to: Target) -> Forget {
        Forget { from, to, idle: idle(), timeout: timeout() }
    }
}

const fn idle() -> Duration {
    ms(1_000)
}

/// It is long enough for the usual keepalive after five minutes.
const fn timeout() -> Duration {
    ms(350_000)
}

impl Definition for Forget {
    const NAME: &str = "forget";
    const FAMILY: Family = Family::Network;
    const ABOUT: &str =
        "idle connections are silently forgotten, and their packets vanish from then on; for programs";
    const EXAMPLE: &str = r#"{ forget = { from = "one", to = "all", idle = "1s", timeout = "350s" } }"#;
    const NEEDS: Option<&str> =
        Some("it needs an idle TCP connection between two nodes that no keepalive protects");
    const NEEDS_PROGRAMS: Option<&str> = Some("its messages have no connection that could be forgotten");
    const ON_CLIENTS: bool = false;
    const IS_OF_PLATFORM: bool = true;
    const HARMS: &[Harm] = &[Harm::Lingers];

    fn applies_to(participants: &Participants) -> bool {
        participants.nodes > 1
    }

    fn draw(_: &DrawContext, draws: &mut Draws) -> Self {
        Forget::new(weighted(draws, &[(3, Target::All), (1, Target::One)]).clone(), Target::All)
    }

    fn check(&self, check: &mut Checker<'_>) {
        check.span("idle", self.idle);
        check.span("timeout", self.timeout);
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Other
    }

    fn impact_without_losses(&self, _: &Effect) -> Option<Impact> {
        Some(Impact::Harmless)
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " connections{} that are idle for {}", Route(&self.from, &self.to), self.idle)?;
        if self.timeout == timeout() { Ok(()) } else { write!(f, ", timeout {}", self.timeout) }
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("from", &mut self.from), ("to", &mut self.to)]
    }
}
