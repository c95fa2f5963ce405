//! Which faults fit which class of points, and which of them come first. Nothing here knows a particular system.

use stormglass_plan::classes::{Class, ClassKind};
use stormglass_plan::fault::ExchangeAction::{self, *};
use stormglass_plan::requests::is_http;
use stormglass_plan::trigger::NodeEvent;

use Harm::*;
use Lasts::{Brief, Long, Medium, Short};
use When::{After, Afterwards, AtNextAcknowledgement, Before, Later, Soon};
use Whom::{All, Follower, Leader, Own, Peer};

/// What a try does at a point.
#[derive(Clone, Copy, Debug)]
pub(super) struct Recipe {
    /// Lower ones are tried first, at all classes.
    pub(super) rank: u8,
    pub(super) steps: &'static [Step],
    /// Whether the clients go on. Otherwise they stop at the point, so that no later write hides a loss.
    pub(super) is_busy: bool,
    /// Whether it differs from the others only if there are several nodes.
    pub(super) needs_peers: bool,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Step(pub(super) Harm, pub(super) Whom, pub(super) When, pub(super) Lasts);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Harm {
    Kill,
    /// All that is not synced is lost.
    PowerLoss,
    /// Half of the sectors are lost, or half of the bytes.
    Torn,
    TornBytes,
    CrashInRecovery,
    Wipe,
    Pause,
    Isolate,
    /// It still sends, but receives nothing from other nodes.
    Deafen,
    /// Its connections to other nodes fail at once, and not after a timeout.
    Refuse,
    Sever,
    ClockBack,
    ClockForward,
    SlowDisk,
    StallDisk,
    FailedSync,
    FullDisk,
    /// All reads fail, or some of them.
    ReadError,
    FlakyReads,
    /// All messages of the kind, on their link.
    LoseKind,
    /// Only this message.
    DelayMessage,
    RepeatMessage,
    Exchange(ExchangeAction),
    GracefulRestart,
    Replace,
    OomKill,
    ShortIo,
    NewAddress,
    NoDescriptors,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Whom {
    /// The node of the point.
    Own,
    /// The other end of its message.
    Peer,
    Leader,
    Follower,
    All,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum When {
    /// Just before the point, or before the operation that leads to it.
    Before,
    After,
    /// Before a later write can repair what the point has damaged.
    AtNextAcknowledgement,
    /// When the node has done what follows from the point.
    Soon,
    /// When the system has recovered, and has done more work. A restart then shows the damage that the first fault has hidden.
    Later,
    /// The same after a long fault.
    Afterwards,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Lasts {
    /// Shorter than the timeouts of the system.
    Brief,
    Short,
    Medium,
    /// Longer than they are.
    Long,
}

const fn quiet(rank: u8, steps: &'static [Step]) -> Recipe {
    Recipe { rank, steps, is_busy: false, needs_peers: false }
}

const fn busy(rank: u8, steps: &'static [Step]) -> Recipe {
    Recipe { is_busy: true, ..quiet(rank, steps) }
}

const fn in_cluster(recipe: Recipe) -> Recipe {
    Recipe { needs_peers: true, ..recipe }
}

const BLINK: Step = Step(PowerLoss, Own, After, Brief);
const BLACKOUT: Step = Step(PowerLoss, All, After, Brief);
const LATER_BLACKOUT: Step = Step(PowerLoss, All, Later, Brief);
const FAILED_SYNC: Step = Step(FailedSync, Own, Before, Short);
const NEXT_BLACKOUT: Step = Step(PowerLoss, All, AtNextAcknowledgement, Brief);
const LOST_SYNC: &[Step] = &[FAILED_SYNC, NEXT_BLACKOUT];
const ISOLATED: Step = Step(Isolate, Own, After, Long);
const CUT_OFF: Step = Step(Isolate, Own, Before, Long);
const FROZEN: Step = Step(Pause, Own, After, Long);
const DOWN: Step = Step(PowerLoss, Own, After, Long);
const LEADER_DOWN: Step = Step(PowerLoss, Leader, After, Long);

const WRITE: &[Recipe] = &[
    quiet(0, &[BLACKOUT]),
    quiet(1, &[Step(SlowDisk, All, Before, Short), BLACKOUT]),
    quiet(1, &[BLACKOUT, Step(ReadError, All, Before, Short)]),
    // Clients meet the states of a recovery only if they last.
    busy(1, &[BLACKOUT, Step(SlowDisk, All, Before, Medium)]),
    in_cluster(busy(1, &[CUT_OFF])),
    in_cluster(busy(1, &[Step(Deafen, Own, Before, Medium)])),
    busy(1, &[Step(ShortIo, All, Before, Long)]),
    // An error that is ignored shows only after a restart, and only if no other copy repairs it.
    quiet(1, &[Step(FullDisk, All, Before, Short), BLACKOUT]),
    busy(2, &[Step(FullDisk, All, Before, Short), LATER_BLACKOUT]),
    in_cluster(busy(2, &[Step(FailedSync, All, Before, Short), LATER_BLACKOUT])),
    quiet(3, &[BLACKOUT, Step(FullDisk, All, Before, Short)]),
    in_cluster(busy(2, &[DOWN])),
    // The node has had to discard what only it had written.
    in_cluster(busy(2, &[CUT_OFF, Step(PowerLoss, All, Afterwards, Brief)])),
    // The next leader needs a node that is behind.
    in_cluster(busy(2, &[Step(Isolate, Follower, Before, Medium), Step(PowerLoss, Own, Later, Long)])),
    busy(2, &[FROZEN]),
    quiet(2, &[Step(Replace, Own, After, Brief)]),
    busy(3, &[Step(GracefulRestart, Own, Before, Brief)]),
    busy(3, &[Step(OomKill, Own, After, Brief)]),
    busy(3, &[Step(Wipe, Own, After, Brief)]),
    busy(3, &[Step(ClockForward, All, After, Brief)]),
    in_cluster(busy(3, &[Step(ClockBack, All, Before, Brief), DOWN])),
    busy(3, &[Step(NewAddress, Own, After, Brief)]),
    busy(3, &[Step(NoDescriptors, Own, Before, Short)]),
];
const READ: &[Recipe] = &[
    in_cluster(busy(1, &[CUT_OFF])),
    in_cluster(busy(2, &[Step(Refuse, Own, Before, Long)])),
    in_cluster(busy(2, &[CUT_OFF, Step(ClockBack, Own, Before, Brief)])),
    busy(2, &[FROZEN]),
    quiet(2, &[BLACKOUT]),
];
/// Most syncs that fail have written some of their data anyway.
const FRAGILE_SYNC: &[Recipe] = &[quiet(0, LOST_SYNC), busy(2, &[FAILED_SYNC, LATER_BLACKOUT])];
const SYNC_BEGINS: &[Recipe] = &[
    quiet(0, &[Step(Torn, Own, After, Brief)]),
    quiet(1, &[Step(TornBytes, Own, After, Brief)]),
    busy(1, &[FAILED_SYNC]),
    busy(1, &[Step(Torn, Own, After, Brief), LATER_BLACKOUT]),
    // The other copies would repair what only one node has lost.
    in_cluster(busy(1, &[Step(TornBytes, All, After, Brief), LATER_BLACKOUT])),
    in_cluster(busy(2, &[Step(Torn, All, After, Brief), LATER_BLACKOUT])),
    quiet(2, LOST_SYNC),
    busy(2, &[Step(TornBytes, Own, After, Brief), LATER_BLACKOUT]),
    busy(2, &[Step(Kill, Own, After, Brief), LATER_BLACKOUT]),
    busy(2, &[Step(StallDisk, Own, Before, Long)]),
    busy(2, &[Step(FullDisk, Own, Before, Short)]),
    quiet(3, &[Step(FullDisk, Own, Before, Short), NEXT_BLACKOUT]),
    quiet(3, &[Step(CrashInRecovery, Own, After, Long)]),
    quiet(3, &[BLINK, Step(FlakyReads, Own, Before, Short)]),
];
const SYNC_ENDS: &[Recipe] = &[quiet(1, &[BLINK]), in_cluster(quiet(3, &[BLACKOUT]))];
const RENAME: &[Recipe] = &[
    quiet(0, &[BLINK]),
    quiet(1, &[Step(Torn, Own, After, Brief)]),
    busy(1, &[Step(PowerLoss, All, Soon, Brief)]),
    busy(2, &[Step(Torn, All, Soon, Brief)]),
    busy(2, &[Step(Kill, Own, After, Brief), LATER_BLACKOUT]),
];
const ROLE_CHANGE: &[Recipe] = &[
    busy(1, &[BLINK]),
    in_cluster(busy(1, &[ISOLATED])),
    in_cluster(busy(2, &[Step(Isolate, Own, Soon, Long)])),
    busy(2, &[FROZEN]),
    in_cluster(quiet(3, &[BLACKOUT])),
];
const RESTART: &[Recipe] = &[
    in_cluster(busy(1, &[LEADER_DOWN])),
    in_cluster(busy(2, &[ISOLATED])),
    busy(1, &[Step(PowerLoss, Own, Soon, Brief)]),
];
const MESSAGE: &[Recipe] = &[
    busy(1, &[BLINK]),
    busy(1, &[Step(LoseKind, Own, Before, Long)]),
    busy(1, &[Step(DelayMessage, Own, Before, Long)]),
    in_cluster(busy(2, &[ISOLATED])),
    in_cluster(busy(2, &[CUT_OFF])),
    in_cluster(busy(2, &[DOWN])),
    busy(2, &[Step(PowerLoss, Peer, After, Brief)]),
    busy(3, &[Step(RepeatMessage, Own, Before, Long)]),
    busy(3, &[Step(Sever, Own, Before, Long)]),
    busy(3, &[FROZEN]),
];
const NEWS: &[Recipe] =
    &[busy(2, &[BLINK]), in_cluster(busy(3, &[ISOLATED])), in_cluster(busy(3, &[LEADER_DOWN]))];
const REQUEST: &[Recipe] = &[
    busy(1, &[Step(Exchange(ResetAnswer), Own, Before, Short)]),
    busy(1, &[Step(Kill, Own, After, Brief)]),
    busy(2, &[Step(Exchange(DelayRequest), Own, Before, Long)]),
    busy(2, &[Step(Exchange(LoseAnswer), Own, Before, Long)]),
    busy(2, &[Step(Exchange(ResetRequest), Own, Before, Short)]),
    busy(2, &[Step(Exchange(Answer503), Own, Before, Short)]),
    busy(2, &[Step(Kill, Peer, After, Brief)]),
    busy(2, &[Step(Exchange(DelayAnswer), Own, Before, Medium)]),
    busy(3, &[FROZEN]),
    busy(3, &[Step(Exchange(DelayAnswer), Own, Before, Long)]),
    busy(3, &[Step(Exchange(LoseRequest), Own, Before, Long)]),
    busy(3, &[Step(GracefulRestart, Peer, After, Brief)]),
];
const ANSWER: &[Recipe] =
    &[busy(1, &[Step(Kill, Peer, After, Brief)]), busy(3, &[Step(Kill, Own, After, Brief)])];

/// The recipes for a class. An exchange without a name is often a heartbeat, so it comes later.
pub(super) fn of(class: &Class) -> impl Iterator<Item = Recipe> {
    let (recipes, is_exchange) = match class.kind {
        ClassKind::Event(NodeEvent::Acknowledged) if class.name == "read" => (READ, false),
        ClassKind::Event(NodeEvent::Acknowledged) => (WRITE, false),
        ClassKind::Event(NodeEvent::UnsyncedWrite) => (SYNC_BEGINS, false),
        ClassKind::Event(NodeEvent::Sync | NodeEvent::FailedSync) => (SYNC_ENDS, false),
        ClassKind::Event(NodeEvent::Rename) => (RENAME, false),
        ClassKind::Event(NodeEvent::RoleChange) => (ROLE_CHANGE, false),
        ClassKind::Event(NodeEvent::Restart) => (RESTART, false),
        ClassKind::Event(NodeEvent::Request) => (REQUEST, true),
        ClassKind::Event(NodeEvent::Answer) => (ANSWER, true),
        ClassKind::FragileSync => (FRAGILE_SYNC, false),
        ClassKind::Message => (MESSAGE, false),
        ClassKind::Event(_) | ClassKind::Emitted => (NEWS, false),
    };
    let later = 2 * u8::from(is_exchange && class.name.is_empty());
    let fits = |recipe: &&Recipe| is_http(&class.name) || recipe.steps[0].0 != Exchange(Answer503);
    recipes.iter().filter(fits).map(move |recipe| Recipe { rank: recipe.rank + later, ..*recipe })
}
