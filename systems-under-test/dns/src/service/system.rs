//! The types of the system, and how it embeds Raft.

use stormglass_consensus::raft::{self, Raft, RaftBug, RaftSetup};
use stormglass_core::milestone::{Milestone, MilestoneKind, StateOf};
use stormglass_core::op::request::{RequestOp, RequestRet};
use stormglass_core::prelude::*;
use stormglass_core::system::Checksum;
use stormglass_kit::{Command, Embeds, Index, Part, Protocol};
use stormglass_subject::Absence;

use super::client::DnsClient;
use super::conditions;
use super::message::{DnsEvent, Event, Message, Timer};
use super::monitors;
use super::node::{DnsNode, ENACTOR, ENDPOINT, RESOLVER};
use super::settings::Settings;
use crate::{DnsBug, Version, Zone, ZoneCommand};

stormglass_kit::setup! {
    /// The settings and the planted bug.
    pub(crate) struct Dns {
        settings: Settings,
        bug: DnsBug,
        raft_bug: RaftBug = "raft/",
    }
}

impl Dns {
    /// A request needs one node of each job on its way. An edit needs a majority of the name servers, and an enactor.
    pub(crate) fn owes(&self, absence: &Absence<'_>, op: &RequestOp) -> bool {
        let jobs = self.settings.jobs(absence.cluster());
        let has_any = |nodes: &[NodeId]| absence.working(nodes) > 0;
        let can_publish = absence.leaves_majority_of(&jobs.name_servers) && has_any(&jobs.enactors);
        match op {
            RequestOp::Serve { .. } => can_publish && has_any(&jobs.resolvers) && has_any(&jobs.endpoints),
            RequestOp::Tally { .. } => false,
            _ => can_publish,
        }
    }

    pub(super) const fn raft_setup(&self) -> RaftSetup {
        RaftSetup { settings: self.settings.raft, bug: self.raft_bug }
    }
}

impl System for Dns {
    const NAME: &'static str = "dns";
    type Node = DnsNode;
    type Client = DnsClient;
    type Message = Message;
    type Timer = Timer;
    type Event = DnsEvent;
    type Op = RequestOp;
    type Ret = RequestRet;

    fn node(&self, id: NodeId, cluster: &Cluster) -> DnsNode {
        DnsNode::new(self, id, cluster)
    }

    fn client(&self, id: ClientId, cluster: &Cluster) -> DnsClient {
        DnsClient::new(self, id, cluster)
    }

    fn check_cluster(&self, cluster: &Cluster) -> Result<(), String> {
        let Settings { name_servers, endpoints, resolvers, enactors, .. } = self.settings;
        let jobs: u64 = [name_servers, endpoints, resolvers, enactors].map(u64::from).iter().sum();
        if cluster.nodes().len() as u64 > jobs {
            return Err(format!(
                "`name-servers`, `endpoints`, `resolvers` and `enactors` have work for only {jobs} nodes"
            ));
        }
        Ok(())
    }

    fn drawn_settings(&self) -> Vec<DrawnSetting> {
        let Settings { publish_after, clean_up_after, check_timeout, .. } = self.settings;
        let own = vec![
            DrawnSetting::span("publish-after", publish_after / 3..=publish_after),
            DrawnSetting::span("clean-up-after", clean_up_after / 3..=clean_up_after),
            DrawnSetting::span("check-timeout", check_timeout..=check_timeout * 3 / 2),
        ];
        [own, stormglass_consensus::drawn_in!("raft")].concat()
    }

    fn mixed_settings(&self) -> Vec<DrawnSetting> {
        stormglass_consensus::drawn_in!("raft")
    }

    fn frequent_kind(event: &DnsEvent) -> Option<u8> {
        match event {
            DnsEvent::Public(Event::Zone(event)) => Some(Raft::<Zone>::frequent_kind(event)? + 2),
            DnsEvent::Public(_) => Some(1),
            _ => Some(0),
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Dns>>> {
        monitors::all(&self.settings)
    }

    fn checksum(&self) -> Option<Checksum> {
        Raft::<Zone>::checksum(&self.raft_setup())
    }

    fn conditions(&self) -> Vec<&'static str> {
        [conditions::ALL, &Raft::<Zone>::conditions(&self.settings.raft)].concat()
    }

    fn buggify_points(&self) -> Vec<&'static str> {
        Raft::<Zone>::buggify_points(&self.settings.raft)
    }

    /// The results of health checks take effect with the next answer of a name server, so that is where they are marked.
    fn milestone(event: &DnsEvent, _cluster: &Cluster) -> Option<Milestone> {
        match event {
            DnsEvent::Public(Event::Answered { healthy, .. }) => {
                let text = format!("answers with {healthy:?} as the healthy endpoints");
                Some(Milestone::new(MilestoneKind::Dns, text).state_of(StateOf::Host))
            }
            DnsEvent::Public(Event::Preparing(_)) => {
                Some(Milestone::new(MilestoneKind::Change, format!("{event:?}")))
            }
            _ => None,
        }
    }

    fn roles() -> &'static [Role] {
        &[Role::LEADER, Role::FOLLOWER, Role::CANDIDATE, ENDPOINT, RESOLVER, ENACTOR, Role::STOPPED]
    }

    /// The name servers elect a leader, an enactor publishes a plan, and negative answers expire.
    fn recovers_within(&self, _nodes: usize, stopped: usize) -> Option<Duration> {
        let Settings { lifetimes, raft, deadline, .. } = self.settings;
        let cached = lifetimes.negative_ttl.max(lifetimes.failure_ttl);
        (stopped == 0)
            .then(|| raft.election_timeout_max * 5 + self.settings.enactor_cycle() + cached + deadline)
    }

    stormglass_kit::planted_bugs!();
}

impl Embeds<Raft<Zone>> for Dns {
    fn message(message: <Raft<Zone> as Part>::Message) -> Message {
        Message::Zone(message)
    }

    fn timer(timer: <Raft<Zone> as Part>::Timer) -> Timer {
        Timer::Zone(timer)
    }

    fn event(event: raft::Event) -> DnsEvent {
        DnsEvent::Public(Event::Zone(event))
    }

    fn event_of(event: &DnsEvent) -> Option<&raft::Event> {
        let DnsEvent::Public(Event::Zone(event)) = event else { return None };
        Some(event)
    }

    fn part_of(node: &DnsNode) -> Option<&Raft<Zone>> {
        node.authority.as_ref().map(|authority| &authority.zone)
    }

    fn executed(
        index: Index,
        command: Command<ZoneCommand>,
        _: Option<Version>,
        _: &[(Address, Version)],
    ) -> Option<DnsEvent> {
        let Command::Leader(command) = command else { return None };
        Some(DnsEvent::Public(Event::Executed { index, command }))
    }
}

impl Embeds<Zone> for Dns {
    stormglass_kit::embed!(Zone: Message::Dns, no_timer, DnsEvent::Public);

    fn part_of(node: &DnsNode) -> Option<&Zone> {
        node.authority.as_ref()?.zone.machine()
    }
}

const fn no_timer(timer: std::convert::Infallible) -> Timer {
    match timer {}
}
