use super::prelude::*;

/// Clients reach only one node, whatever happens to it: they keep talking to an old leader.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct StaleClient {
    /// How many.
    #[serde(default = "once", skip_serializing_if = "is_once")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    #[cfg_attr(feature = "schema", schemars(extend("x-unit" = "clients")))]
    pub clients: u32,
    /// The node that they reach.
    #[serde(default = "Target::leader", skip_serializing_if = "Target::is_leader")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub node: Target,
}

impl Definition for StaleClient {
    const NAME: &str = "stale-client";
    const FAMILY: Family = Family::Load;
    const ABOUT: &str = "clients reach only one node, whatever happens to it";
    const EXAMPLE: &str = r#"{ stale-client = { clients = 1, node = "leader" } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(500), ms(5_000)));
    const NEEDS: Option<&str> = Some("it needs nodes besides the one that its clients still reach");
    const HARMS: &[Harm] = &[Harm::StopsClient, Harm::CostsTime];

    fn applies_to(participants: &Participants) -> bool {
        participants.nodes >= 2
    }

    fn draw(cx: &DrawContext, draws: &mut Draws) -> Self {
        StaleClient { clients: draw::some_clients(cx, draws), node: draw::any_node(draws) }
    }

    fn check(&self, check: &mut Checker<'_>) {
        check.clients(self.clients);
    }

    fn halved(&self) -> Vec<Fault> {
        steps(self, &[|it| it.clients = half_count(it.clients, 1)])
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Harmless
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let reach = if self.clients == 1 { "reaches" } else { "reach" };
        write!(f, ": {} {reach} only {}", counted(self.clients, "client"), self.node)
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("node", &mut self.node)]
    }
}
