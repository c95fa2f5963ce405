//! A client that asks a random node for the size of the cluster, once a second. It shows that nodes answer; monitors judge their lists.

use std::fmt;

use serde::{Deserialize, Serialize};
use stormglass::plan::problem::Problem;
use stormglass::plan::workload::{Operations, Schedule, Workload};
use stormglass::prelude::*;

use crate::system::{Cx, MembershipLibrary, Message, Timer};

#[derive(Clone, Debug, PartialEq, Hash, Serialize, Deserialize)]
pub(crate) struct CountMembers {}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct NoSettings {}

impl fmt::Display for CountMembers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("count members")
    }
}

impl Operations for CountMembers {
    const WORKLOAD: &'static str = "custom";

    fn draw(workload: &Workload, schedule: &mut Schedule<'_, Self>) -> Result<(), Problem> {
        let NoSettings {} = workload.custom()?;
        schedule.traffic(1, |_, _| CountMembers {});
        schedule.last([(ClientId(0), CountMembers {})].into_iter());
        Ok(())
    }

    fn kind(&self) -> &'static str {
        "count"
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Observer {
    pub(crate) nodes: Vec<NodeId>,
    pub(crate) waiting: bool,
}

impl Client<MembershipLibrary> for Observer {
    fn on_invoke(&mut self, _op: CountMembers, cx: &mut Cx<'_>) {
        let node = *cx.rng().pick(&self.nodes).expect("a cluster has a node");
        self.waiting = true;
        cx.send(node, Message::Count);
        cx.set_timer(Timer::Deadline, Duration::from_millis(300));
    }

    fn on_message(&mut self, _from: Address, message: Message, cx: &mut Cx<'_>) {
        if let Message::Counted(members) = message
            && std::mem::take(&mut self.waiting)
        {
            cx.cancel_timer(Timer::Deadline);
            cx.complete(Outcome::Ok(members));
        }
    }

    fn on_timer(&mut self, _deadline: Timer, cx: &mut Cx<'_>) {
        self.waiting = false;
        cx.complete(Outcome::Fail("timed out".into()));
    }
}
