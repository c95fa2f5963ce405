//! A replica that loses entries in a restart gets them again from the others. The loss shows only if they fail first.

use stormglass_core::coverage::Coverage;
use stormglass_core::prelude::*;
use stormglass_core::sorted::SortedMap;

use super::Restarts;
use crate::{GroupView, Index, Log, LogEntry, Part, PartMonitor};

const NAME: &str = "log-kept";

/// A monitor that compares the log of a restarted node with the entries that were durable at its last event before the crash.
///
/// `log` returns the log of a running node, and the index up to which the node may acknowledge it. The node may remove such entries only
/// in a step with an event for which `removes` is true.
pub fn log_kept<P: Part, E: LogEntry + 'static>(
    log: impl Fn(&P) -> Option<(&Log<E>, Index)> + Clone + 'static,
    removes: impl Fn(&P::Event) -> bool + Clone + 'static,
) -> impl PartMonitor<P> {
    LogKept { log, removes, durable: SortedMap::new(), restarts: Restarts::default() }
}

#[derive(Clone)]
struct LogKept<L, R> {
    log: L,
    removes: R,
    /// The last durable entry of each node, and the digest of the log up to it unless a snapshot has replaced it.
    durable: SortedMap<NodeId, (Index, Option<u64>)>,
    restarts: Restarts,
}

impl<P: Part, E: LogEntry + 'static, L, R> PartMonitor<P> for LogKept<L, R>
where
    L: Fn(&P) -> Option<(&Log<E>, Index)> + Clone + 'static,
    R: Fn(&P::Event) -> bool + Clone + 'static,
{
    fn name(&self) -> &'static str {
        NAME
    }

    fn about(&self) -> &'static str {
        "a restarted node has the entries that it could acknowledge before its crash"
    }

    fn on_event(&mut self, at: Time, node: NodeId, event: &P::Event, group: &dyn GroupView<P>) -> Verdict {
        let kept = self.durable.entry(node).or_default();
        if (self.removes)(event) {
            *kept = (Index::ZERO, None);
        }
        let Some((log, durable)) = group.part(node).and_then(&self.log) else { return Verdict::Ok };
        let (index, digest) = *kept;
        if durable > index {
            *kept = (durable, log.digest(durable));
        }
        self.restarts.check(NAME, at, |id| (id == node).then_some(log), |_, log| missing(log, index, digest))
    }

    fn on_crash(&mut self, _at: Time, node: NodeId, _group: &dyn GroupView<P>) -> Verdict {
        self.restarts.on_crash(node);
        Verdict::Ok
    }

    fn coverage(&self) -> Option<Coverage> {
        Some(self.restarts.coverage())
    }
}

fn missing<E: LogEntry>(log: &Log<E>, index: Index, digest: Option<u64>) -> Option<String> {
    if log.last_index() < index {
        return Some(format!("its durable entry {index}: its log ends at {}", log.last_index()));
    }
    (log.digest(index)? != digest?)
        .then(|| format!("its durable log up to entry {index}: it has other entries"))
}
