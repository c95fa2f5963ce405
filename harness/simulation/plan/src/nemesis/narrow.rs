//! The faults of a narrow storm. Many bugs need two or three faults in a certain order on one role, and each other fault only gets in their way.

use stormglass_core::random::{Draws, Purpose, Ratio};
use stormglass_core::system::Role;
use stormglass_core::time::Duration;

use super::targets::adapt_targets;
use super::{FaultSource, dense, fault_id};
use crate::fault::{Delay, Fault, Strength, Target};
use crate::kind::{Family, Kind};
use crate::latency::Latency;
use crate::plan::{PlannedFault, Timeline};
use crate::points::named_event;
use crate::random::{self, log_uniform_span, weighted};
use crate::trigger::NodeEvent;

const MOST_FAULTS: u64 = 24;

pub(super) fn draw(source: &FaultSource<'_>, kinds: &[Kind]) -> Vec<PlannedFault> {
    let draws =
        &mut Draws::new(random::cause(source.seed, Purpose::Nemesis, "narrow").child(0), Purpose::Nemesis);
    let weights =
        Vec::from_iter(kinds.iter().filter(|it| it.family() != Family::Load).map(|&it| (weight(it), it)));
    if weights.is_empty() {
        return Vec::new();
    }
    let pair = [*weighted(draws, &weights), *weighted(draws, &weights)];
    let (victim, event) = (victim(source, draws), dense::draw_event(source.participants, draws));
    let [aimed, overlapping, until_moved] = [(); 3].map(|()| Ratio::from_percent(50 * draws.below(3) as u32));
    let (Timeline { warm_up, chaos, heal, .. }, timer) = (source.timeline, source.storm.timer);
    let (span, mut faults) = (chaos.since(warm_up), Vec::from_iter(late_answers(source, kinds, draws)));
    let timer = timer.clamp(span / 32, span / 4);
    let mut at = warm_up + log_uniform_span(draws, span / 64, span / 8).rounded();
    for number in 1..=MOST_FAULTS {
        let kind = pair[number as usize % 2];
        let mut inject = kind.draw(&source.context(Strength::new(4)), draws);
        adapt_targets(&mut inject, source.participants, draws);
        if let Some(target) = inject.targets_mut().into_iter().next().filter(|_| draws.below(5) > 0) {
            *target = victim.clone();
        }
        let after = draws.chance(aimed).then(|| dense::aim(&mut inject, event, draws));
        let lasts = match kind.lasts() {
            None => Duration::ZERO,
            Some(_) if kind == Kind::Crash && draws.below(2) == 0 => {
                log_uniform_span(draws, timer / 64, timer / 2)
            }
            Some(_) => log_uniform_span(draws, timer / 2, timer * 2),
        };
        let until = (at + lasts.rounded()).min(heal);
        let mut fault =
            PlannedFault { after, ..PlannedFault::new(fault_id(kind, number), at, until, inject) };
        if takes_leader_away(&fault.inject) && draws.chance(until_moved) {
            let later = log_uniform_span(draws, timer / 256, timer).rounded();
            fault.ends_after =
                Some(named_event(NodeEvent::RoleChange, Role::LEADER.0, 1, None).delayed(later));
            fault.until = (at + span / 2).min(heal);
        }
        faults.push(fault);
        at += match number % 2 == 1 && draws.chance(overlapping) {
            true => (lasts / 1_000 * draws.below(1_000)).rounded(),
            false => (lasts + log_uniform_span(draws, timer / 8, timer * 2)).rounded(),
        };
        if at >= chaos {
            break;
        }
    }
    faults
}

const fn weight(kind: Kind) -> u32 {
    match kind {
        Kind::Crash => 20,
        Kind::Isolate => 12,
        Kind::Pause | Kind::Sever | Kind::Partition | Kind::RegionOutage | Kind::WanCut => 5,
        Kind::FailSyncOnce | Kind::StallDisk | Kind::SlowDisk | Kind::Hold => 3,
        Kind::Only | Kind::Exchange | Kind::Preempt | Kind::ClockJump => 3,
        _ => 1,
    }
}

/// Most faults of the seed hit this role, or this node.
fn victim(source: &FaultSource<'_>, draws: &mut Draws) -> Target {
    let one = draws.pick(source.nodes).map_or(Target::One, |&node| Target::Nodes(vec![node]));
    match source.participants.leaders {
        true => weighted(draws, &[(3, Target::Leader), (1, Target::Follower), (1, one)]).clone(),
        false => weighted(draws, &[(1, Target::One), (2, one)]).clone(),
    }
}

fn takes_leader_away(fault: &Fault) -> bool {
    use Kind::{Crash, Isolate, Partition, Pause, StallDisk};
    matches!(fault.kind(), Crash | Isolate | Partition | Pause | StallDisk)
        && fault.targets() == [Target::Leader]
}

/// In a quarter of the seeds, the timeouts of clients seem short: they give up or ask again, while the servers notice nothing.
fn late_answers(source: &FaultSource<'_>, kinds: &[Kind], draws: &mut Draws) -> Option<PlannedFault> {
    let (Timeline { warm_up, chaos, .. }, clients) = (source.timeline, source.participants.clients);
    let max = log_uniform_span(draws, source.storm.timer / 2, source.storm.timer * 4).rounded();
    let (add, rate) =
        (Latency::Uniform { min: Duration::ZERO, max }, Ratio::from_percent(draws.between(5, 30) as u32));
    let delay = Delay { add, rate, from: Target::All, to: Target::Clients(clients) };
    (draws.below(4) == 0 && clients > 0 && kinds.contains(&Kind::Delay))
        .then(|| PlannedFault::new(fault_id(Kind::Delay, MOST_FAULTS + 1), warm_up, chaos, delay.into()))
}
