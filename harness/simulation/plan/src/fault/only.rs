use super::prelude::*;

/// A fault of the network that affects only one port, or one kind of message. Without `port` and `message`, the seed chooses one of those
/// that are in use.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
#[non_exhaustive]
pub struct Only {
    /// For programs: the packets to this TCP or UDP port, and those from it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", schemars(extend("x-unit" = "port")))]
    pub port: Option<u16>,
    /// For systems in Rust: the messages with this variant, such as `AppendEntries`. Variants that wrap others can be named too: `Raft.AppendEntries`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub message: Option<String>,
    /// Any fault of the network except `reset`, `forget`, `exchange` and `only`.
    pub inject: Box<Fault>,
}

impl Only {
    /// The fault, for the packets to and from this port.
    #[must_use]
    pub fn port(port: u16, fault: impl Into<Fault>) -> Only {
        Only { port: Some(port), ..Only::any(fault) }
    }

    /// The fault, for the messages with this variant.
    #[must_use]
    pub fn message(variant: impl Into<String>, fault: impl Into<Fault>) -> Only {
        Only { message: Some(variant.into()), ..Only::any(fault) }
    }

    /// The fault, for one port or kind of message that the seed chooses.
    #[must_use]
    pub fn any(fault: impl Into<Fault>) -> Only {
        Only { port: None, message: None, inject: Box::new(fault.into()) }
    }

    fn around(&self, faults: Vec<Fault>) -> Vec<Fault> {
        let around = |fault| Only { inject: Box::new(fault), ..self.clone() }.into();
        faults.into_iter().filter(can_be_limited).map(around).collect()
    }
}

impl Fault {
    /// The fault inside an [`Only`], or else this one.
    #[must_use]
    pub fn unlimited(&self) -> &Fault {
        if let Fault::Only(only) = self { &only.inject } else { self }
    }
}

fn can_be_limited(fault: &Fault) -> bool {
    fault.kind().family() == Family::Network
        && !matches!(fault, Fault::Reset(_) | Fault::Forget(_) | Fault::Exchange(_) | Fault::Only(_))
}

impl Definition for Only {
    const NAME: &str = "only";
    const FAMILY: Family = Family::Network;
    const ABOUT: &str = "a fault of the network affects only one port, or one kind of message";
    const EXAMPLE: &str = r#"{ only = { message = "AppendEntries", inject = { loss = { rate = 0.5 } } } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(200), ms(5_000)));
    const NEEDS: Option<&str> = Some(
        "its links must carry packets of its `port`, or messages whose text in the trace begins with its `message`",
    );
    const VARIES: &[Kind] = &[Kind::Partition, Kind::Isolate, Kind::Loss, Kind::Delay, Kind::Hold];

    fn draw(cx: &DrawContext, draws: &mut Draws) -> Self {
        let allowed: Vec<Kind> =
            Self::VARIES.iter().copied().filter(|kind| cx.kinds.contains(kind)).collect();
        let kind = *draws
            .pick(if allowed.is_empty() { Self::VARIES } else { &allowed })
            .expect("neither list is empty");
        Only::any(kind.draw(cx, draws))
    }

    fn check(&self, check: &mut Checker<'_>) {
        if self.port.is_some() && self.message.is_some() {
            check.add("message", |path| {
                Problem::new(path, "a system has either ports or kinds of messages")
                    .help("remove one of them")
            });
        }
        if self.port == Some(0) {
            check.no_effect("port", "no packet has the port 0", "from 1 to 65535");
        }
        if self.message.as_ref().is_some_and(|name| name.split('.').any(str::is_empty)) {
            check.no_effect(
                "message",
                "this is not the name of a variant",
                "such as \"AppendEntries\" or \"Raft.AppendEntries\"",
            );
        }
        if can_be_limited(&self.inject) {
            return check.inner("inject", &self.inject);
        }
        let what = format!("{} cannot be limited to a port or a kind of message", self.inject.name());
        check.add("inject", |path| {
            Problem::new(path, what)
                .expected("a fault of the network except `reset`, `forget`, `exchange` and `only`")
        });
    }

    fn unfit(&self, facts: Facts) -> Option<&'static str> {
        match (facts.has_operating_system, &self.port, &self.message) {
            (false, Some(_), _) => Some("it has no ports; name a `message`"),
            (true, _, Some(_)) => Some("its packets have no kinds; name a `port`"),
            _ => self.inject.unfit(facts),
        }
    }

    fn plain(&self) -> Option<Fault> {
        Some(self.inject.plain())
    }

    fn simpler(&self) -> Vec<Fault> {
        self.around(self.inject.simpler())
    }

    fn halved(&self) -> Vec<Fault> {
        self.around(self.inject.halved())
    }

    fn rate(&mut self) -> Option<&mut Ratio> {
        self.inject.rate_mut()
    }

    /// A node that still gets some messages is not absent.
    fn impact(&self, latency: LongestLatency<'_>) -> Impact {
        match self.inject.impact(latency) {
            Impact::Unreachable => Impact::Other,
            milder => milder,
        }
    }

    fn impact_without_losses(&self, effect: &Effect) -> Option<Impact> {
        self.inject.impact_without_losses(effect)
    }

    fn harms(&self) -> &'static [Harm] {
        Some(self.inject.harms()).filter(|harms| !harms.contains(&Harm::Silences)).unwrap_or_default()
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (&self.port, &self.message) {
            (Some(port), _) => write!(f, " port {port}: {}", self.inject),
            (_, Some(message)) => write!(f, " {message}: {}", self.inject),
            _ => write!(f, " one kind of traffic: {}", self.inject),
        }
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        self.inject.fields_mut()
    }
}
