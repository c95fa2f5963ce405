//! The network and the disks that a plan has without any fault, where they are part of the cause.

use stormglass_core::time::Time;
use stormglass_core::trace::Kind;
use stormglass_plan::plan::{Disks, Link};

use super::TracedRun;
use super::item::{Importance, Item, Subject};

/// Minimizing tries the usual network and disks, so a minimized plan needs what is worse. Of other plans, only a loss is told, which can
/// explain that something is late.
pub(super) fn item(run: &TracedRun<'_>, is_outage: bool) -> Option<Item> {
    let (link, disk, is_minimized) = (&run.plan.network.link, &run.plan.disk, run.is_minimized());
    let has = |kind| run.events.iter().any(|record| record.kind == kind);
    let is_lossy = !link.loss.is_zero() && (is_minimized || is_outage) && has(Kind::Drop);
    // A disk may have stayed only because it tears sectors, so its syncs count only if they are clearly slow.
    let usual = Disks::default();
    let usual_sync = usual.sync.longest() * if disk.atomic_write < usual.atomic_write { 2 } else { 1 };
    let needed = [
        (!link.duplicate.is_zero(), format!("{} of all messages arrive twice", link.duplicate)),
        (!link.reorder.is_zero(), format!("{} of all messages are overtaken", link.reorder)),
        (
            link.latency.longest() > Link::default().latency.longest(),
            format!("a message takes {}", link.latency),
        ),
        (disk.sync.longest() > usual_sync && has(Kind::Sync), format!("a sync takes {}", disk.sync)),
    ];
    let loss = is_lossy.then(|| format!("{} of all messages are lost", link.loss));
    let needed = needed.into_iter().filter(|(holds, _)| *holds && is_minimized).map(|(_, text)| text);
    let all: Vec<String> = loss.into_iter().chain(needed).collect();
    (!all.is_empty()).then(|| {
        Item::needed(
            Importance::Turn,
            Time::ZERO,
            Subject::Run,
            format!("without any fault, {}", all.join("; ")),
        )
    })
}
