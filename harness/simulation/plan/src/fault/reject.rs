use super::Partition;
use super::prelude::*;

/// A partition that refuses packets instead of losing them, as the target `REJECT` of iptables does. A TCP segment is answered with a reset,
/// and a datagram with "port unreachable".
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(inline))]
#[non_exhaustive]
pub struct Reject {
    /// The nodes on one side.
    pub side: Target,
    /// Whether clients are cut off from `side` as well.
    #[serde(default, skip_serializing_if = "is_default")]
    #[cfg_attr(feature = "schema", schemars(!skip_serializing_if))]
    pub clients: Clients,
}

impl Reject {
    /// Refuses the packets between these nodes and all other nodes.
    #[must_use]
    pub const fn new(side: Target) -> Reject {
        Reject { side, clients: Clients::Reach }
    }
}

impl Definition for Reject {
    const NAME: &str = "reject";
    const FAMILY: Family = Family::Network;
    const ABOUT: &str =
        "packets between the nodes of one side and all others are refused at once; for programs";
    const EXAMPLE: &str = r#"{ reject = { side = "minority", clients = "reach" } }"#;
    const LASTS: Option<(Duration, Duration)> = Some((ms(50), ms(5_000)));
    const VARIES: &[Kind] = &[Kind::Partition];
    const NEEDS_PROGRAMS: Option<&str> = Some("its messages have no connection that could be refused");
    const HARMS: &[Harm] = &[Harm::CostsTime];

    fn draw(cx: &DrawContext, draws: &mut Draws) -> Self {
        let Partition { side, clients, .. } = Partition::draw(cx, draws);
        Reject { side, clients }
    }

    fn plain(&self) -> Option<Fault> {
        Some(Partition { side: self.side.clone(), direction: Direction::Both, clients: self.clients }.into())
    }

    fn simpler(&self) -> Vec<Fault> {
        steps(self, &[|it| it.clients = Clients::Reach])
    }

    fn impact(&self, _: LongestLatency<'_>) -> Impact {
        Impact::Other
    }

    fn describe(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, " {} from the others{}", self.side, clients(self.clients))
    }

    fn targets(&mut self) -> Vec<(&'static str, &mut Target)> {
        vec![("side", &mut self.side)]
    }
}
