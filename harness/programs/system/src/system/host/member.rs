//! The place of one host in the system, and the names that its resolver knows.

use std::net::Ipv4Addr;
use std::sync::{Arc, Mutex, PoisonError};

use stormglass_core::cluster::Cluster;
use stormglass_core::id::Address;
use stormglass_linux::net::Neighbourhood;
use stormglass_plan::internal::script::CHECK as SCRIPT;

use crate::system::settings::group::Group;
use crate::system::settings::layout::{Layout, ip_of};
use crate::system::settings::system::SystemSettings;
use crate::system::software::lookup::RealFiles;
use crate::system::workloads::kind::WorkloadKind;

/// What all hosts of the latest cluster share. Each one would otherwise build a list of all.
#[derive(Clone, Default)]
pub(crate) struct Names(Arc<Mutex<Option<(Cluster, Neighbourhood)>>>);

/// Collects the files that programs open, while the inputs of a plan are recorded.
pub(crate) type OpenedFiles = Arc<Mutex<RealFiles>>;

/// One node or client, and what it knows of the system.
#[derive(Clone)]
pub(crate) struct Member {
    pub(crate) settings: Arc<SystemSettings>,
    pub(crate) layout: Layout,
    pub(crate) address: Address,
    pub(crate) names: Names,
    pub(crate) opened: Option<OpenedFiles>,
}

impl Member {
    pub(crate) fn new(settings: &Arc<SystemSettings>, address: Address, cluster: &Cluster) -> Member {
        let layout = Layout::new(&settings.groups, cluster).expect("the cluster has been checked");
        Member { settings: settings.clone(), layout, address, names: Names::default(), opened: None }
    }

    /// The group of a node, and its position in it.
    fn place(&self, host: Address) -> Option<(&Group, usize)> {
        let (group, index) = self.layout.position(host.node()?);
        Some((&self.settings.groups[group], index))
    }

    pub(crate) fn hostname(&self, host: Address) -> String {
        self.place(host)
            .and_then(|(group, index)| group.hostnames.get(index).cloned())
            .unwrap_or_else(|| host.to_string())
    }

    pub(crate) fn runs_script(&self) -> bool {
        self.settings.script_host(&self.layout.cluster) == Some(self.address)
    }

    /// What this host knows of the others.
    pub(crate) fn neighbourhood(&self) -> Neighbourhood {
        let mut known = self.names.0.lock().unwrap_or_else(PoisonError::into_inner);
        known.take_if(|(cluster, _)| *cluster != self.layout.cluster);
        let mut own = known.get_or_insert_with(|| (self.layout.cluster.clone(), self.shared())).1.clone();
        own.addresses.extend(self.place(self.address).and_then(|(group, index)| group.addresses.get(index)));
        // Test commands are written for peers that are killed, and so reset their connections.
        let is_driver =
            |(group, _): (&Group, _)| group.is_spared || self.settings.groups.iter().all(|it| !it.is_spared);
        own.watches_peers = self.settings.promises.workload == WorkloadKind::Commands
            && self.place(self.address).is_some_and(is_driver);
        own
    }

    /// The first address of the host with this name.
    pub(crate) fn find_name(&self, name: &str) -> Option<Ipv4Addr> {
        self.neighbourhood()
            .names
            .iter()
            .find(|(known, ..)| known.eq_ignore_ascii_case(name))
            .map(|&(_, host, _)| host)
    }

    /// The first name of an address is that which a reverse lookup finds.
    fn shared(&self) -> Neighbourhood {
        let (mut own, mut of_groups) = (Vec::new(), Vec::new());
        for (number, group) in self.settings.groups.iter().enumerate() {
            for (index, &node) in self.layout.nodes_of(number).iter().enumerate() {
                let host = ip_of(node.into());
                let entry = |name: &str| {
                    (name.to_ascii_lowercase(), host, *group.addresses.get(index).unwrap_or(&host))
                };
                own.extend(group.hostnames.get(index).map(|name| entry(name)));
                of_groups.extend(group.aliases.iter().map(String::as_str).chain([group.name]).map(entry));
            }
        }
        // A node can have the name of its group.
        of_groups.retain(|(name, ..)| own.iter().all(|(hostname, ..)| hostname != name));
        let script = self.settings.script_host(&self.layout.cluster).map(ip_of);
        let is_free = own.iter().chain(&of_groups).all(|(name, ..)| name != SCRIPT);
        of_groups.extend(script.filter(|_| is_free).map(|ip| (SCRIPT.to_owned(), ip, ip)));
        let hosts = self.layout.hosts();
        let has_containers =
            self.settings.groups.iter().any(|group| group.launch().container.image.is_some());
        let is_taken =
            |name: &String| has_containers && own.iter().chain(&of_groups).any(|(other, ..)| other == name);
        let built_in = Vec::from_iter(
            hosts.iter().filter(|(_, name)| !is_taken(name)).map(|(ip, name)| (name.clone(), *ip, *ip)),
        );
        let mut addresses: Vec<Ipv4Addr> = hosts.iter().map(|(address, _)| *address).collect();
        addresses.sort_unstable();
        let mut shared = Neighbourhood::default();
        shared.names = own.into_iter().chain(built_in).chain(of_groups).collect();
        (shared.hosts, shared.asks_hosts) = (addresses.into(), self.settings.asks_hosts);
        shared
    }
}
