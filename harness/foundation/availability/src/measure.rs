//! Measures availability from a history and the events of the cluster.

use std::collections::BTreeMap;

use stormglass_core::history::{History, Operation, OperationId};
use stormglass_core::id::ClientId;
use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Time;
use stormglass_core::verdict::Undecided;

use super::cluster_events::ClusterEvents;
use super::demand::Demand;
use super::failover::{Failover, failovers};
use super::latency::{Faults, Latency, Percentiles, latencies};
use super::limits::Limits;
use super::sample::{Label, Sample, samples};
use super::service::{Scope, Service};
use super::settings::MeasurementSettings;

/// The result of a measurement.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Measured {
    /// How operations were served: all of them first, then by region, kind and client.
    pub services: Vec<Service>,
    /// The failovers, in order of the losses.
    pub failovers: Vec<Failover>,
    /// Acknowledged writes that were lost without a later failover.
    pub lost_without_failover: Vec<OperationId>,
    /// Latencies by region and fault phase.
    pub latencies: Vec<Latency>,
    /// Latencies by region over the whole run. Regions without a successful operation are left out.
    pub percentiles: BTreeMap<String, Percentiles>,
    /// The events of the cluster, for descriptions of causes.
    pub events: ClusterEvents,
}

impl Measured {
    /// How all operations together were served.
    #[must_use]
    pub fn whole(&self) -> &Service {
        &self.services[0]
    }

    /// How the operations of a scope were served; `None` if there were none.
    #[must_use]
    pub fn service(&self, scope: &Scope) -> Option<&Service> {
        self.services.iter().find(|service| service.scope == *scope)
    }
}

/// Measures the availability of a system as its clients saw it.
///
/// `label` returns the region of an operation's client and the kind of the operation.
///
/// # Errors
/// If availability cannot be measured: there are no operations, none succeeded, no time passed, or time ran
/// backwards.
pub fn measure<O, R>(
    history: &History<O, R>,
    label: impl Fn(&Operation<O, R>) -> Label,
    events: &ClusterEvents,
    settings: &MeasurementSettings,
) -> Result<Measured, Undecided> {
    let samples = samples(history, label)?;
    let end = samples.iter().map(|sample| sample.completed.unwrap_or(sample.due)).max().unwrap_or(Time::ZERO);
    Ok(measure_samples(&samples, events, &Limits::fixed(*settings), end).0)
}

/// Measures samples, which are in order of their due times. At least one counts. Also returns the demand of each client
/// and region.
pub(super) fn measure_samples(
    samples: &[Sample],
    events: &ClusterEvents,
    limits: &Limits,
    end: Time,
) -> (Measured, SortedMap<ClientId, Demand>, SortedMap<String, Demand>) {
    let mut measured = Measured {
        services: Vec::new(),
        failovers: Vec::new(),
        lost_without_failover: Vec::new(),
        latencies: Vec::new(),
        percentiles: BTreeMap::new(),
        events: events.clone(),
    };
    let (faults, scopes, none) = (Faults::of(events), scopes(samples), SortedMap::new());
    let (mut demands, mut regions) = (SortedMap::new(), SortedMap::new());
    for (scope, own) in &scopes {
        if let Scope::Client(client) = scope {
            demands.insert(*client, Demand::of(own, &none, limits, end));
        }
    }
    for (scope, mut own) in scopes {
        let mut demand = match scope {
            Scope::Client(client) => demands.remove(&client).unwrap_or_default(),
            _ => Demand::of(&own, if limits.is_of_a_run() { &demands } else { &none }, limits, end),
        };
        if let Some(whole) = measured.services.first() {
            demand.share_outages(&whole.unavailable, limits);
        }
        if let Scope::Kind(_) = scope {
            demand.end_untried_gap(&own);
        }
        own.retain(|sample| sample.counts);
        if own.is_empty() {
            continue;
        }
        measured.services.push(Service::of(scope.clone(), &own, &demand, events, &limits.settings));
        match scope {
            Scope::Whole => {
                (measured.failovers, measured.lost_without_failover) =
                    failovers(samples, &demand, events, &limits.settings);
            }
            Scope::Region(region) => {
                measured.latencies.extend(latencies(&region, &own, &faults, end));
                let all = own.iter().filter_map(|sample| sample.latency()).collect();
                regions.insert(region.clone(), demand);
                measured.percentiles.extend(Percentiles::of(all).map(|all| (region, all)));
            }
            Scope::Kind(_) => {}
            Scope::Client(client) => _ = demands.insert(client, demand),
        }
    }
    (measured, demands, regions)
}

/// The samples of each scope, in the order of [`Measured::services`].
fn scopes(samples: &[Sample]) -> Vec<(Scope, Vec<&Sample>)> {
    let (mut regions, mut kinds) =
        (SortedMap::<&str, Vec<&Sample>>::new(), SortedMap::<&str, Vec<&Sample>>::new());
    let mut clients: SortedMap<ClientId, Vec<&Sample>> = SortedMap::new();
    for sample in samples {
        kinds.entry(&sample.label.kind).or_default().push(sample);
    }
    let asked = samples.iter().filter(|sample| !sample.local);
    for sample in asked.clone() {
        regions.entry(&sample.label.region).or_default().push(sample);
        clients.entry(sample.client).or_default().push(sample);
    }
    let mut scopes = vec![(Scope::Whole, asked.collect())];
    scopes.extend(regions.into_iter().map(|(name, own)| (Scope::Region(name.to_owned()), own)));
    scopes.extend(kinds.into_iter().map(|(name, own)| (Scope::Kind(name.to_owned()), own)));
    scopes.extend(clients.into_iter().map(|(client, own)| (Scope::Client(client), own)));
    scopes
}
