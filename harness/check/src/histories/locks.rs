//! Locks, checked from the server's view and from the view of the resource that they protect.
//!
//! ```text
//! server's view     acquire ├──┤━━━━━━━━━━━━━━━━━━├──┤ release      ━ certainly held
//! resource's view               use ├─┤                              accepted, with its token
//! ```
//!
//! The lock service may be correct although the resource is not: a client that pauses beyond its lease still writes. So
//! each view has its own check. The owner of a lock is a client, not a process, because the client stays the same after
//! an operation of unknown outcome.

use stormglass_core::history::{History, Moment, Operation, Outcome};
use stormglass_core::id::ClientId;
use stormglass_core::numbered::{NumberMap, sort_by_number};
use stormglass_core::op::lock::{LockOp, LockRet};
use stormglass_core::time::{Duration, Time};
use stormglass_core::verdict::Verdict;

use super::finding::{Finding, verdict};
use crate::linearizability::{linearizable, models};

type LockHistory = History<LockOp, LockRet>;

/// How long a lock is held.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Holding {
    /// Until it is released.
    UntilReleased,
    /// Until it is released or this time after it was granted. The caller must subtract clock differences.
    AtMost(Duration),
}

/// A period in which a client certainly held a lock.
struct Hold {
    acquire: usize,
    client: ClientId,
    from: Moment,
    /// The earliest rank at which the lock may be free again: when its release began or its lease may have expired.
    end: u64,
}

impl Hold {
    /// Whether the lock was certainly held at `moment`.
    fn covers(&self, moment: Moment) -> bool {
        self.from < moment && moment.rank < self.end
    }
}

/// What a client did with a lock so far.
#[derive(Default)]
struct Owner {
    /// Its holds that were not released yet.
    open: Vec<usize>,
    /// Whether a release has an unknown outcome. It may still be in flight and end a later hold at once.
    may_release: bool,
}

/// The periods in which each lock was certainly held, in order of their start.
fn holds(history: &LockHistory, holding: Holding) -> NumberMap<Vec<Hold>> {
    let mut holds: NumberMap<Vec<Hold>> = NumberMap::new();
    let mut times: Vec<Moment> = Vec::new();
    for one in history.operations() {
        times.push(one.invoked);
        times.extend(one.completed);
    }
    sort_by_number(&mut times, |moment| moment.rank);
    let expires = |invoked: Time| match holding {
        Holding::UntilReleased => u64::MAX,
        Holding::AtMost(lease) => {
            let later = times.partition_point(|moment| moment.at < invoked + lease);
            times.get(later).map_or(u64::MAX, |moment| moment.rank)
        }
    };
    // By lock and client.
    let mut owners: NumberMap<NumberMap<Owner>> = NumberMap::new();
    for (index, one) in history.operations().iter().enumerate() {
        match (one.op, one.completed, &one.outcome) {
            (_, _, Outcome::Ok(LockRet::Refused)) => {}
            (LockOp::Acquire { lock }, Some(from), Outcome::Ok(_)) => {
                let owner = owners.get_or_default(lock).get_or_default(one.client.0.into());
                let end = if owner.may_release { one.invoked.rank } else { expires(one.invoked.at) };
                let holds = holds.get_or_default(lock);
                owner.open.push(holds.len());
                holds.push(Hold { acquire: index, client: one.client, from, end });
            }
            // A failed release did not happen; any other may have.
            (LockOp::Release { lock }, _, Outcome::Ok(_) | Outcome::Info(_)) => {
                let owner = owners.get_or_default(lock).get_or_default(one.client.0.into());
                if let Some(hold) = owner.open.pop() {
                    let hold = &mut holds.get_or_default(lock)[hold];
                    hold.end = hold.end.min(one.invoked.rank + 1);
                }
                owner.may_release |= one.outcome.ok().is_none();
            }
            _ => {}
        }
    }
    holds.values_mut().for_each(|holds| sort_by_number(holds, |hold| hold.from.rank));
    holds
}

/// Pairs of holds that cannot have happened one after the other, in either order: each was granted while the other one
/// was certainly held. The second hold of a pair is the first that conflicts. In O(n log n).
fn contradictions(holds: &[Hold]) -> Vec<(&Hold, &Hold)> {
    // For each hold, the one up to it that ends last.
    let mut longest: Vec<&Hold> = Vec::with_capacity(holds.len());
    let mut pairs = Vec::new();
    for hold in holds {
        let before = holds.partition_point(|other| other.from.rank < hold.end.min(hold.from.rank));
        let last = before.checked_sub(1).map(|last| longest[last]);
        pairs.extend(last.filter(|other| hold.from.rank < other.end).map(|other| (other, hold)));
        let most = longest.last().filter(|most| most.end >= hold.end);
        longest.push(most.copied().unwrap_or(hold));
    }
    pairs
}

/// The server's view: no client acquires a lock that another client holds, and no client releases a lock that it does
/// not hold.
///
/// The check first looks for overlapping holds. Without leases, the history must also be linearizable as a lock.
pub fn mutex(history: &LockHistory, holding: Holding) -> Verdict {
    let operations = history.operations();
    let mut findings = Vec::new();
    let holds = holds(history, holding);
    for (lock, holds) in holds.iter() {
        for (other, hold) in contradictions(holds) {
            let summary = format!("{} got lock {lock} while {} held it", hold.client, other.client);
            let lines = [other.acquire, hold.acquire].map(|index| operations[index].to_string()).to_vec();
            let finding = Finding::new(summary).about(format!("lock {lock}")).at(Some(hold.from));
            findings.push(finding.by([other.acquire, hold.acquire]).with(lines));
        }
    }
    let acquired = holds.values().any(|holds| !holds.is_empty());
    if !findings.is_empty() || !acquired {
        return verdict("mutex", findings, (!acquired).then(|| "no lock was acquired".to_owned()));
    }
    match holding {
        Holding::UntilReleased => linearizable(&models::LockModel, &as_model(history)),
        Holding::AtMost(_) => Verdict::Ok,
    }
}

/// Translates the history to the operations of the model, with an owner for each operation. Uses of the resource are
/// not operations of the lock; they become failed acquires.
fn as_model(history: &LockHistory) -> History<models::LockOp, models::LockRet> {
    let op = |one: &Operation<LockOp, LockRet>| {
        let owner = u64::from(one.client.0);
        match one.op {
            LockOp::Acquire { lock } | LockOp::Use { lock, .. } => models::LockOp::Acquire { lock, owner },
            LockOp::Release { lock } => models::LockOp::Release { lock, owner },
        }
    };
    history.map(op, |one| match one.op {
        LockOp::Use { .. } => Outcome::Fail("not an operation of the lock".into()),
        LockOp::Acquire { .. } | LockOp::Release { .. } => {
            one.outcome.map(|ret| models::LockRet(ret.is_done()))
        }
    })
}

/// The server's view of fencing: a later acquisition has a greater token than an earlier one, and no two have the same.
pub fn fencing_tokens(history: &LockHistory) -> Verdict {
    let operations = history.operations();
    let mut by_lock: NumberMap<Vec<Grant>> = NumberMap::new();
    for (index, one) in operations.iter().enumerate() {
        if let (LockOp::Acquire { lock }, Some(LockRet::Acquired(Some(token))), Some(completed)) =
            (one.op, one.outcome.ok(), one.completed)
        {
            let grant = Grant { index, token: *token, invoked: one.invoked, completed };
            by_lock.get_or_default(lock).push(grant);
        }
    }
    let mut findings = Vec::new();
    for (lock, grants) in by_lock.iter() {
        for (earlier, later) in token_inversions(grants, |later, earlier| later <= earlier) {
            let summary = format!(
                "{} got lock {lock} with token {}, after {} had got it with {}",
                operations[later.index].client, later.token, operations[earlier.index].client, earlier.token
            );
            let finding = Finding::new(summary).about(format!("lock {lock}")).at(Some(later.completed));
            findings.push(finding.by([earlier.index, later.index]));
        }
        let mut owners: NumberMap<usize> = NumberMap::new();
        for grant in grants {
            let owner = owners.get_or_insert(grant.token, grant.index);
            let other = std::mem::replace(owner, grant.index);
            if other != grant.index {
                let summary = format!("token {} of lock {lock} was issued twice", grant.token);
                let finding = Finding::new(summary).about(format!("lock {lock}")).at(Some(grant.completed));
                findings.push(finding.by([other, grant.index]));
            }
        }
    }
    let none = by_lock.is_empty().then(|| "no fencing token was issued".to_owned());
    verdict("fencing-tokens", findings, none)
}

/// The resource's view of fencing: it rejects a token after it has accepted a greater one. Without tokens, it accepts
/// no client while another one holds the lock.
pub fn fenced_resource(history: &LockHistory, holding: Holding) -> Verdict {
    let operations = history.operations();
    let mut tokens_used: NumberMap<Vec<Grant>> = NumberMap::new();
    let mut findings = Vec::new();
    let mut used = false;
    let holds = holds(history, holding);
    for (index, one) in operations.iter().enumerate() {
        let (LockOp::Use { lock, token }, Outcome::Ok(ret), Some(completed)) =
            (one.op, &one.outcome, one.completed)
        else {
            continue;
        };
        if !ret.is_done() {
            continue;
        }
        used = true;
        let kept = match ret {
            LockRet::UsedWith(token) => Some(*token),
            _ => None,
        };
        if let Some(token) = token.or(kept) {
            tokens_used.get_or_default(lock).push(Grant { index, token, invoked: one.invoked, completed });
            continue;
        }
        let others = holds.get(lock).into_iter().flatten();
        let mut others = others.filter(|hold| hold.client != one.client);
        if let Some(hold) = others.find(|hold| hold.covers(one.invoked) && hold.covers(completed)) {
            let summary = format!(
                "{} used the resource of lock {lock} while {} held the lock",
                one.client, hold.client
            );
            let finding = Finding::new(summary).about(format!("lock {lock}")).at(Some(completed));
            findings.push(finding.by([hold.acquire, index]));
        }
    }
    for (lock, uses) in tokens_used.iter() {
        for (earlier, later) in token_inversions(uses, |later, earlier| later < earlier) {
            let summary = format!(
                "the resource accepted {} with token {} of lock {lock}, after it had accepted {} with {}",
                operations[later.index].client, later.token, operations[earlier.index].client, earlier.token
            );
            let finding = Finding::new(summary).about(format!("lock {lock}")).at(Some(later.completed));
            findings.push(finding.by([earlier.index, later.index]));
        }
    }
    verdict("fenced-resource", findings, (!used).then(|| "the protected resource was never used".to_owned()))
}

/// A token, and when it was issued or used.
struct Grant {
    index: usize,
    token: u64,
    invoked: Moment,
    completed: Moment,
}

/// Pairs of operations in real-time order whose tokens are in the wrong order. Each later operation is paired with the
/// greatest token that had completed before it began.
fn token_inversions(grants: &[Grant], wrong: fn(u64, u64) -> bool) -> Vec<(&Grant, &Grant)> {
    let mut by_end: Vec<&Grant> = grants.iter().collect();
    sort_by_number(&mut by_end, |grant| grant.completed.rank);
    let mut ended = by_end.into_iter().peekable();
    let mut greatest: Option<&Grant> = None;
    let mut pairs = Vec::new();
    // The history is in order of invocation.
    for later in grants {
        while let Some(grant) = ended.next_if(|grant| grant.completed < later.invoked) {
            greatest = greatest.filter(|greatest| greatest.token >= grant.token).or(Some(grant));
        }
        pairs.extend(
            greatest.filter(|earlier| wrong(later.token, earlier.token)).map(|earlier| (earlier, later)),
        );
    }
    pairs
}

#[cfg(test)]
mod tests {
    use super::super::test_history::{history, info, serial};
    use super::*;

    const ACQUIRE: LockOp = LockOp::Acquire { lock: 1 };
    const RELEASE: LockOp = LockOp::Release { lock: 1 };
    const GOT: Outcome<LockRet> = Outcome::Ok(LockRet::Acquired(None));
    const GAVE: Outcome<LockRet> = Outcome::Ok(LockRet::Released);
    const USED: Outcome<LockRet> = Outcome::Ok(LockRet::Used);
    const fn token(token: u64) -> Outcome<LockRet> {
        Outcome::Ok(LockRet::Acquired(Some(token)))
    }
    const fn used(token: u64) -> LockOp {
        LockOp::Use { lock: 1, token: Some(token) }
    }

    /// A release of unknown outcome may have taken effect.
    #[test]
    fn holders_one_after_another_are_accepted() {
        let ran = serial(&[
            (0, ACQUIRE, GOT),
            (0, RELEASE, GAVE),
            (1, ACQUIRE, GOT),
            (1, RELEASE, info()),
            (2, ACQUIRE, GOT),
        ]);
        assert_eq!(mutex(&ran, Holding::UntilReleased), Verdict::Ok);
        let waits = history(&[(0, ACQUIRE, GOT, 0, 1), (1, ACQUIRE, GOT, 2, 10), (0, RELEASE, GAVE, 3, 11)]);
        assert_eq!(mutex(&waits, Holding::UntilReleased), Verdict::Ok);
        assert!(matches!(
            mutex(&serial(&[(0, ACQUIRE, info())]), Holding::UntilReleased),
            Verdict::Unknown(_)
        ));
    }

    #[test]
    fn two_concurrent_holders_are_reported() {
        let ran = serial(&[(0, ACQUIRE, GOT), (1, ACQUIRE, GOT), (0, RELEASE, GAVE)]);
        let violation = mutex(&ran, Holding::UntilReleased).violation().unwrap().clone();
        assert_eq!(violation.summary, "c1 got lock 1 while c0 held it");
        let stranger = serial(&[(0, ACQUIRE, GOT), (1, RELEASE, GAVE)]);
        assert!(mutex(&stranger, Holding::UntilReleased).violation().is_some());
    }

    /// A refusal is correct only while another client holds the lock. A refused use does not count as a use.
    #[test]
    fn a_lock_may_refuse_only_while_it_is_held() {
        const REFUSED: Outcome<LockRet> = Outcome::Ok(LockRet::Refused);
        let held = serial(&[(0, ACQUIRE, GOT), (1, ACQUIRE, REFUSED), (0, RELEASE, GAVE), (1, ACQUIRE, GOT)]);
        assert_eq!(mutex(&held, Holding::UntilReleased), Verdict::Ok);
        let free = serial(&[(0, ACQUIRE, GOT), (0, RELEASE, GAVE), (1, ACQUIRE, REFUSED)]);
        assert!(mutex(&free, Holding::UntilReleased).violation().is_some());
        let unused = serial(&[(0, ACQUIRE, token(33)), (0, used(33), REFUSED)]);
        assert!(matches!(fenced_resource(&unused, Holding::UntilReleased), Verdict::Unknown(_)));
    }

    #[test]
    fn a_lock_may_be_granted_again_once_its_lease_may_have_expired() {
        let lease = Holding::AtMost(Duration::from_millis(10));
        let ran = |from| history(&[(0, ACQUIRE, GOT, 0, 3), (1, ACQUIRE, GOT, 4, from)]);
        assert_eq!(mutex(&ran(10), lease), Verdict::Ok);
        assert!(mutex(&ran(9), lease).violation().is_some());
    }

    #[test]
    fn the_two_views_of_fencing_are_checked_separately() {
        let paused = serial(&[
            (0, ACQUIRE, token(33)),
            (1, ACQUIRE, token(34)),
            (1, used(34), USED),
            (0, used(33), USED),
        ]);
        assert_eq!(fencing_tokens(&paused), Verdict::Ok);
        let violation = fenced_resource(&paused, Holding::UntilReleased).violation().unwrap().clone();
        assert_eq!(
            violation.summary,
            "the resource accepted c0 with token 33 of lock 1, after it had accepted c1 with 34"
        );
        let same = serial(&[
            (0, ACQUIRE, token(33)),
            (1, ACQUIRE, token(33)),
            (1, used(33), USED),
            (0, used(33), USED),
        ]);
        assert_eq!(fenced_resource(&same, Holding::UntilReleased), Verdict::Ok);
        let violation = fencing_tokens(&same).violation().unwrap().clone();
        assert_eq!(violation.summary, "c1 got lock 1 with token 33, after c0 had got it with 33");
    }

    #[test]
    fn a_use_without_token_while_another_client_holds_the_lock_is_reported() {
        let bare = LockOp::Use { lock: 1, token: None };
        let lease = Holding::AtMost(Duration::from_millis(2));
        let ran = serial(&[(0, ACQUIRE, GOT), (0, bare, USED), (1, ACQUIRE, GOT), (0, bare, USED)]);
        assert_eq!(fenced_resource(&ran, lease), Verdict::Ok, "the second lease may have expired too");
        let ran = history(&[(0, ACQUIRE, GOT, 0, 1), (1, ACQUIRE, GOT, 30, 31), (0, bare, USED, 32, 33)]);
        let lease = Holding::AtMost(Duration::from_millis(20));
        let violation = fenced_resource(&ran, lease).violation().unwrap().clone();
        assert_eq!(violation.summary, "c0 used the resource of lock 1 while c1 held the lock");
        assert!(matches!(fenced_resource(&serial(&[(0, ACQUIRE, GOT)]), lease), Verdict::Unknown(_)));
        assert!(matches!(fencing_tokens(&serial(&[(0, ACQUIRE, GOT)])), Verdict::Unknown(_)));
    }
}
