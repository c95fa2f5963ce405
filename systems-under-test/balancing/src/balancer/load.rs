//! The load of the servers: their reports, the requests sent since, and the balancer's own requests in flight.

use stormglass_core::id::NodeId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;

use super::bugs::BalancingBug;
use super::system::Balancing;

/// A load report of a server. Reports are ordered by incarnation and number.
#[derive(Clone, Copy, Debug)]
pub(super) struct Report {
    pub(super) boot: u64,
    pub(super) sequence: u64,
    /// When it arrived.
    pub(super) received: Time,
    pub(super) waiting: u64,
    /// Requests that this balancer has sent to the server since.
    sent_since: u64,
}

/// The known load of one server.
#[derive(Clone, Debug, Default)]
pub(super) struct Load {
    pub(super) report: Option<Report>,
    pub(super) in_flight: u64,
}

impl Load {
    /// How many requests are waiting at the server, if its report is recent.
    pub(super) fn waiting(&self, now: Time, system: &Balancing) -> Option<u64> {
        let is_fresh = |report: &Report| {
            now.since(report.received) <= system.settings().report_age_max()
                || system.has(BalancingBug::ReportsNeverExpire)
        };
        match &self.report {
            Some(report) if is_fresh(report) => Some(report.waiting + report.sent_since),
            _ if system.has(BalancingBug::MissingReportIsIdle) => Some(0),
            _ => None,
        }
    }
}

/// The known load of all servers.
#[derive(Clone, Debug)]
pub(super) struct Loads {
    system: Balancing,
    servers: SortedMap<NodeId, Load>,
}

impl Loads {
    pub(super) fn new(system: Balancing, servers: &[NodeId]) -> Loads {
        Loads { system, servers: servers.iter().map(|&server| (server, Load::default())).collect() }
    }

    pub(super) fn all(&self) -> &SortedMap<NodeId, Load> {
        &self.servers
    }

    /// These candidates with their weights and loads. Both lists are ordered, so one pass finds them all.
    pub(super) fn of(&self, candidates: &[(NodeId, u64)]) -> impl Iterator<Item = (NodeId, u64, &Load)> {
        let mut rest = self.servers.iter();
        candidates.iter().filter_map(move |&(server, weight)| {
            Some((server, weight, rest.find(|&(&id, _)| id == server)?.1))
        })
    }

    /// The latest report of a server.
    pub(super) fn report(&self, server: NodeId) -> Option<&Report> {
        self.servers.get(&server)?.report.as_ref()
    }

    /// How many requests are waiting at a server, if its report is recent.
    pub(super) fn waiting(&self, server: NodeId, now: Time) -> Option<u64> {
        self.servers.get(&server)?.waiting(now, &self.system)
    }

    /// How many attempts are in flight to a server.
    pub(super) fn in_flight(&self, server: NodeId) -> u64 {
        self.servers.get(&server).map_or(0, |load| load.in_flight)
    }

    /// How many attempts are in flight to all servers.
    pub(super) fn total_in_flight(&self) -> u64 {
        self.servers.values().map(|load| load.in_flight).sum()
    }

    pub(super) fn sent(&mut self, server: NodeId) {
        if let Some(load) = self.servers.get_mut(&server) {
            load.in_flight += 1;
        }
        if !self.system.has(BalancingBug::StaleHerd) {
            self.add_to_report(server);
        }
    }

    /// Counts a request that the latest report of a server does not include.
    pub(super) fn add_to_report(&mut self, server: NodeId) {
        if let Some(Load { report: Some(report), .. }) = self.servers.get_mut(&server) {
            report.sent_since += 1;
        }
    }

    pub(super) fn ended(&mut self, server: NodeId) {
        if let Some(load) = self.servers.get_mut(&server) {
            load.in_flight = load.in_flight.saturating_sub(1);
        }
    }

    /// Stores a report, unless a newer one has arrived before.
    pub(super) fn reported(
        &mut self,
        server: NodeId,
        boot: u64,
        sequence: u64,
        waiting: u64,
        received: Time,
    ) {
        let before = self.report(server).map(|report| (report.boot, report.sequence));
        if self.is_newer(before, boot, sequence)
            && let Some(load) = self.servers.get_mut(&server)
        {
            load.report = Some(Report { boot, sequence, received, waiting, sent_since: 0 });
        }
    }

    fn is_newer(&self, before: Option<(u64, u64)>, boot: u64, sequence: u64) -> bool {
        if self.system.has(BalancingBug::ReportReorder) {
            return true;
        }
        if self.system.has(BalancingBug::LifeForgotten) {
            return before.is_none_or(|(_, before)| sequence > before);
        }
        before.is_none_or(|before| (boot, sequence) > before)
    }
}
