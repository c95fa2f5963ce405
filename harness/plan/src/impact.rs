//! What each kind of fault does to a system, in the terms in which systems state their fault model.

use stormglass_core::cost;
use stormglass_core::excuse::{Disturbance, Harm};
use stormglass_core::monitor::KnownFault;
use stormglass_core::random::Ratio;
use stormglass_core::time::Duration;
use stormglass_core::tolerance::Impact;

use crate::engine::InjectedFault;
use crate::fault::{Clock, Direction, Fault};
use crate::plan::Plan;

/// A slow node queues its inputs. An input is assumed to wait for this many others.
const QUEUED_STEPS: u64 = 100;
/// The largest share of delayed messages that counts as loss.
const FEW: Ratio = Ratio::from_percent(5);

impl Plan {
    /// What a fault does to the nodes that it affects, in the network of this plan.
    #[must_use]
    pub fn impact_of(&self, fault: &Fault) -> Impact {
        let lossy = |rate| Impact::Degraded(rate, Duration::ZERO);
        let slow = |delay| Impact::Degraded(Ratio::ZERO, delay);
        let times = |span: Duration, factor: u32| span * u64::from(factor.saturating_sub(1));
        match fault {
            Fault::ClockFreeze(freeze) if freeze.clock != Clock::Wall => Impact::Other,
            Fault::ClockFreeze(_)
            | Fault::ClockJump(_)
            | Fault::ClockOffset(_)
            | Fault::ClockDrift(_)
            | Fault::Duplicate(_)
            | Fault::Reset(_)
            | Fault::Surge(_)
            | Fault::HotKey(_)
            | Fault::ClientDeath(_)
            | Fault::StaleClient(_) => Impact::Harmless,
            Fault::Crash(_)
            | Fault::CrashAtPoint(_)
            | Fault::CrashInRecovery(_)
            | Fault::RollingRestart(_)
            | Fault::RegionOutage(_)
            | Fault::ZoneOutage(_)
            | Fault::Wipe(_) => Impact::Down,
            Fault::Pause(_) | Fault::WanCut(_) | Fault::Isolate(_) | Fault::Flap(_) => Impact::Unreachable,
            Fault::StallDisk(_)
            | Fault::FailSync(_)
            | Fault::FailSyncOnce(_)
            | Fault::FullDisk(_)
            | Fault::ReadError(_) => Impact::DiskFails,
            Fault::Loss(loss) => lossy(loss.rate),
            Fault::Hold(hold) => lossy(hold.rate),
            Fault::Corrupt(corrupt) => lossy(corrupt.rate),
            // A few messages that come very late do no more harm than lost ones.
            Fault::Delay(delay) if delay.rate <= FEW && delay.add.longest() > self.longest_latency() => {
                lossy(delay.rate)
            }
            Fault::Delay(delay) => slow(delay.add.longest()),
            Fault::SlowLink(link) => slow(times(self.longest_latency(), link.factor)),
            Fault::WanBrownOut(wan) => Impact::Degraded(wan.loss, times(self.longest_latency(), wan.factor)),
            Fault::Slow(node) => slow((node.step + times(cost::MESSAGE, node.factor)) * QUEUED_STEPS),
            Fault::SlowDisk(disk) => slow(disk.sync.longest()),
            Fault::ReorderSyncs(syncs) => slow(syncs.within),
            Fault::Partition(_)
            | Fault::Sever(_)
            | Fault::Ring(_)
            | Fault::Bandwidth(_)
            | Fault::LyingSync(_)
            | Fault::BitRot(_)
            | Fault::MisdirectedWrite(_) => Impact::Other,
        }
    }

    /// A fault of this plan that has begun, with what it has done so far. A cut that has lost no message is harmless, and a limit of the
    /// bandwidth that has lost none is a delay.
    #[must_use]
    pub fn disturbance(&self, injected: &InjectedFault) -> Disturbance {
        let (inject, effect) = (&self.faults[injected.fault].inject, injected.effect);
        let impact = match inject {
            Fault::Partition(_) | Fault::Sever(_) | Fault::Ring(_) if effect.dropped == 0 => Impact::Harmless,
            Fault::Bandwidth(_) if effect.dropped == 0 => Impact::Degraded(Ratio::ZERO, effect.delay),
            _ => self.impact_of(inject),
        };
        let nodes = injected.on.iter().filter_map(|&host| self.cluster.nodes().get(host).copied()).collect();
        let fault = KnownFault { kind: inject.name(), at: injected.at, until: injected.until, nodes };
        let disturbance = Disturbance::new(fault, impact, harms_of(inject));
        match inject {
            Fault::Delay(delay) => disturbance.delaying(delay.rate),
            _ => disturbance,
        }
    }

    /// The longest time that a message takes without faults.
    fn longest_latency(&self) -> Duration {
        let Some(topology) = &self.topology else { return self.network.link.latency.longest() };
        let count = topology.regions.len();
        let between = (0..count * count).filter_map(|pair| topology.between(pair / count, pair % count));
        between.fold(topology.between_zones, Duration::max)
    }
}

const fn harms_of(fault: &Fault) -> &'static [Harm] {
    use Harm::*;
    match fault {
        Fault::Wipe(_) => &[Damages, Wipes, StaysDown],
        Fault::BitRot(_) | Fault::MisdirectedWrite(_) => &[Damages],
        Fault::LyingSync(_) => &[Damages, Unnoticed],
        Fault::Crash(_) => &[StaysDown],
        Fault::ZoneOutage(_) => &[StaysDown, TakesZone],
        Fault::RegionOutage(_) => &[StaysDown, TakesRegion],
        Fault::WanCut(_) => &[TakesRegion],
        Fault::Pause(_) => &[Silences, HoldsUp],
        // A node that others still hear, or that still hears them, can disturb them. That is worse than its absence.
        Fault::Isolate(isolate) if matches!(isolate.direction, Direction::Both) => &[Silences],
        Fault::Slow(_) | Fault::SlowDisk(_) | Fault::StallDisk(_) => &[HoldsUp],
        Fault::ClockFreeze(_) => &[StopsClock, HoldsUp, CostsTime],
        Fault::ClockDrift(_) => &[HoldsUp, CostsTime, Unnoticed],
        Fault::Reset(_) | Fault::Surge(_) => &[CostsTime],
        Fault::ClientDeath(_) => &[StopsClient, KillsClient, CostsTime],
        Fault::StaleClient(_) => &[StopsClient, CostsTime],
        Fault::Duplicate(_) | Fault::HotKey(_) | Fault::ReorderSyncs(_) => &[Unnoticed],
        Fault::ClockJump(_)
        | Fault::ClockOffset(_)
        | Fault::CrashAtPoint(_)
        | Fault::CrashInRecovery(_)
        | Fault::RollingRestart(_)
        | Fault::Isolate(_)
        | Fault::Flap(_)
        | Fault::FailSync(_)
        | Fault::FailSyncOnce(_)
        | Fault::FullDisk(_)
        | Fault::ReadError(_)
        | Fault::Loss(_)
        | Fault::Hold(_)
        | Fault::Corrupt(_)
        | Fault::Delay(_)
        | Fault::SlowLink(_)
        | Fault::WanBrownOut(_)
        | Fault::Partition(_)
        | Fault::Sever(_)
        | Fault::Ring(_)
        | Fault::Bandwidth(_) => &[],
    }
}
