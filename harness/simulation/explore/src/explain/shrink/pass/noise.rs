//! Removes the background noise of the network and the disks, which is not a planned fault: loss, jitter, duplicates.

use stormglass_core::random::Ratio;
use stormglass_core::time::Duration;
use stormglass_plan::latency::Latency;
use stormglass_plan::plan::{DirectedLink, Disks, Link, Network};

use super::changed;
use crate::explain::shrink::search::Search;

/// Makes the network and the disks as reliable and regular as possible.
pub(super) fn remove(search: &mut Search<'_>) {
    let millisecond = Latency::Constant(Duration::from_millis(1));
    let best = search.best.clone();
    let plain = Link { latency: millisecond.clone(), ..reliable(&best.network.link) };
    let disk = Disks { sync: millisecond.clone(), ..Disks::default() };
    // Try everything at once, then one change after the other.
    let all = changed(&*best, |it| (it.network, it.disk, it.wire) = (plain.into(), disk, false));
    let all = changed(&all, |it| it.quiet_end = false);
    if search.first([all]).is_some() {
        return;
    }
    for what in STEPS {
        let best = search.best.clone();
        search.first([changed(&*best, |plan| what(&mut plan.network, &mut plan.disk))]);
    }
    let best = search.best.clone();
    search.first([changed(&*best, |plan| plan.wire = false)]);
    let is_noisy = |link: &Link| !link.loss.is_zero() || !link.reorder.is_zero();
    search.first([changed(&*search.best, |plan| plan.quiet_end &= is_noisy(&plan.network.link))]);
    let best = search.best.clone();
    search
        .first(constants(&best.disk.sync).map(|sync| changed(&*best, |plan| plan.disk.sync = sync.clone())));
    let best = search.best.clone();
    search.first(
        constants(&best.network.link.latency)
            .map(|latency| changed(&*best, |plan| plan.network.link.latency = latency.clone())),
    );
    let best = search.best.clone();
    if best.topology.as_ref().is_some_and(|topology| !topology.jitter.is_zero()) {
        search.first([changed(&*best, |plan| {
            plan.topology.iter_mut().for_each(|topology| topology.jitter = Ratio::ZERO);
        })]);
    }
}

type Step = fn(&mut Network, &mut Disks);

/// Changes that can be made separately.
const STEPS: [Step; 5] = [
    |network, _| network.links.clear(),
    |network, _| each(network, |link| *link = reliable(link)),
    |network, _| each(network, |link| link.loss = Ratio::ZERO),
    |network, _| each(network, |link| link.reorder = Ratio::ZERO),
    |_, disk| disk.atomic_write = Disks::default().atomic_write,
];

fn each(network: &mut Network, change: impl Fn(&mut Link)) {
    change(&mut network.link);
    for DirectedLink { link, .. } in &mut network.links {
        change(link);
    }
}

/// The link without loss, duplication and reordering.
fn reliable(link: &Link) -> Link {
    let zero = Ratio::ZERO;
    Link { latency: link.latency.clone(), loss: zero, duplicate: zero, reorder: zero }
}

/// Constants that can replace a distribution: round values, the typical value, and the largest one.
fn constants(latency: &Latency) -> impl Iterator<Item = Latency> + use<> {
    let typical = match latency {
        Latency::Constant(_) => None,
        Latency::Uniform { min, max } => Some((*min + *max) / 2),
        Latency::Exponential { min, mean, .. } => Some(*min + *mean),
        Latency::Bimodal { fast, .. } => Some(*fast),
        Latency::Table(quantiles) => quantiles.get(quantiles.len() / 2).copied(),
    };
    let is_constant = matches!(latency, Latency::Constant(_));
    let longest = (!is_constant).then(|| latency.longest());
    let round = (!is_constant).then(|| [1, 5, 20].map(Duration::from_millis)).into_iter().flatten();
    round.chain(typical).chain(longest).map(Latency::Constant)
}
