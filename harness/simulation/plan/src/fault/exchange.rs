use super::prelude::*;

/// Takes the next request that begins on a TCP connection, or its answer. It reads no protocol, so it also works under TLS: the side that has
/// opened the connection sends requests, and an exchange ends when it sends again after an answer. Other connections are not affected.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
#[non_exhaustive]
pub struct Exchange {
    /// What happens to it. A delay lasts until the fault ends. After a loss, the connection is silent until then, and is then reset.
    pub action: ExchangeAction,
    /// The request is sent by one of these …
    #[serde(default = "Target::all", skip_serializing_if = "Target::is_all")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub from: Target,
    /// … to one of these.
    #[serde(default = "Target::all", skip_serializing_if = "Target::is_all")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub to: Target,
    /// The port to which it is sent. Default: any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", schemars(extend("x-unit" = "port")))]
    pub port: Option<u16>,
    /// How it begins: a method and path of HTTP, a command of Redis, or a verb of SQL. A `*` stands for one part of a path. Default: any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub request: Option<String>,
}

/// What the fault `exchange` does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum ExchangeAction {
    /// The request never arrives.
    LoseRequest,
    /// The request is executed, and its answer never arrives.
    LoseAnswer,
    /// The request arrives late.
    DelayRequest,
    /// The request is executed, and its answer arrives late.
    DelayAnswer,
    /// The connection is reset before the request arrives.
    ResetRequest,
    /// The request is executed, and the connection is reset before its answer arrives.
    ResetAnswer,
    /// A request of plain HTTP never arrives, and gets the answer 503.
    #[serde(rename = "answer-503")]
    Answer503,
}

impl Exchange {
    /// Does this to the next request between these hosts.
    #[must_use]
    pub const fn new(action: ExchangeAction, from: Target, to: Target) -> Exchange {
        Exchange { action, from, to, port: None, request: None }
    }

    /// The same, but only for a request that begins in this way, such as `POST /orders`.
    #[must_use]
    pub fn request(self, request: impl Into<String>) -> Exchange {
        Exchange { request: Some(request.into()), ..self }
    }
}

impl Definition for Exchange {
    const NAME: &str = "exchange";
    const FAMILY: Family = Family::Network;
    const ABOUT: &str =
        "one request or its answer is lost, delayed or reset, or gets the answer 503; for programs";
    const EXAMPLE: &str = r#"{ exchange = { action = "lose-answer", from = "all", to = "all", port = 80, request = "POST /orders" } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(200), ms(5_000)));
    const NEEDS: Option<&str> =
        Some("a request that it describes must begin while it lasts, on a TCP connection between two hosts");
    const VARIES: &[Kind] = &[Kind::Reset];
    const NEEDS_PROGRAMS: Option<&str> =
        Some("its messages have no connection; `only` takes one kind of message");
    const HARMS: &[Harm] = &[Harm::CostsTime];

    fn draw(_: &DrawContext, draws: &mut Draws) -> Self {
        use ExchangeAction::*;
        let actions = [
            (1, LoseRequest),
            (3, LoseAnswer),
            (3, DelayRequest),
            (2, DelayAnswer),
            (1, ResetRequest),
            (3, ResetAnswer),
        ];
        let action = *weighted(draws, &actions);
        Exchange::new(action, weighted(draws, &[(1, Target::All), (1, Target::One)]).clone(), Target::All)
    }

    fn check(&self, check: &mut Checker<'_>) {
        if self.port == Some(0) {
            check.no_effect("port", "no packet has the port 0", "from 1 to 65535");
        }
        if self.request.as_ref().is_some_and(|it| !crate::requests::can_be_name(it)) {
            check.no_effect(
                "request",
                "no request has such a name",
                "such as \"POST /orders\", \"SET\" or \"COMMIT\"",
            );
        }
    }

    fn simpler(&self) -> Vec<Fault> {
        steps(self, &[|it| it.port = None])
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Other
    }

    fn impact_without_losses(&self, effect: &Effect) -> Option<Impact> {
        effect.is_none().then_some(Impact::Harmless)
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let request = self.request.as_ref().map_or("a request".to_owned(), |it| format!("`{it}`"));
        let port = self.port.map(|port| format!(" to port {port}")).unwrap_or_default();
        let request = format!("{request}{port}{}", Route(&self.from, &self.to));
        match self.action {
            ExchangeAction::LoseRequest => write!(f, " loses {request}"),
            ExchangeAction::LoseAnswer => write!(f, " loses the answer to {request}"),
            ExchangeAction::DelayRequest => write!(f, " delays {request}"),
            ExchangeAction::DelayAnswer => write!(f, " delays the answer to {request}"),
            ExchangeAction::ResetRequest => write!(f, " resets {request}"),
            ExchangeAction::ResetAnswer => write!(f, " resets the answer to {request}"),
            ExchangeAction::Answer503 => write!(f, " answers 503 to {request}"),
        }
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("from", &mut self.from), ("to", &mut self.to)]
    }
}
