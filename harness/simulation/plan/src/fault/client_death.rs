use super::prelude::*;

/// Clients die, perhaps during an operation, and return as new ones when the fault ends.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
pub struct ClientDeath {
    /// How many.
    #[serde(default = "once", skip_serializing_if = "is_once")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    #[cfg_attr(feature = "schema", schemars(extend("x-unit" = "clients")))]
    pub clients: u32,
}

impl Definition for ClientDeath {
    const NAME: &str = "client-death";
    const FAMILY: Family = Family::Load;
    const ABOUT: &str = "clients die during an operation and return as new ones";
    const EXAMPLE: &str = "{ client-death = { clients = 1 } }";
    const LASTS: Option<(Duration, Duration)> = Some((ms(10), ms(3_000)));
    const HARMS: &[Harm] = &[Harm::StopsClient, Harm::KillsClient, Harm::CostsTime];

    fn draw(cx: &DrawContext, draws: &mut Draws) -> Self {
        ClientDeath { clients: draw::some_clients(cx, draws) }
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
        write!(f, " of {}", counted(self.clients, "client"))
    }
}
