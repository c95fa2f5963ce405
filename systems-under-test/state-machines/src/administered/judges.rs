//! Clients of the inner state machine must not notice administrative operations. Monitors of the protocol check the configurations.

use stormglass_core::history::{History, Outcome};
use stormglass_core::op::kv::{KvOp, KvRet};
use stormglass_core::system::System;
use stormglass_kit::{AdminAnswer, AdminOp};
use stormglass_subject::system_under_test::is_linearizable;
use stormglass_subject::{SystemUnderTest, lost_kv_writes};

use super::AdminOr;

type Op = AdminOr<AdminOp, KvOp>;
type Ret = AdminOr<AdminAnswer, KvRet>;

/// A key-value store that is linearizable while its members change.
#[must_use]
pub fn administered_kv<S: System<Op = Op, Ret = Ret>>() -> SystemUnderTest<S> {
    SystemUnderTest::unjudged()
        .lost_writes_found_by(|history, settled| lost_kv_writes(&kv_history(history), settled))
        .judged_by(
            "linearizable",
            "every operation of the store takes effect at one moment between its invocation and its completion",
            |history| is_linearizable(&kv_history(history)),
        )
}

/// Administrative operations become failed reads, which judges ignore. So all other operations keep their ids.
fn kv_history(history: &History<Op, Ret>) -> History<KvOp, KvRet> {
    history.map(
        |one| one.op.machine().copied().unwrap_or(KvOp::Read { key: u64::MAX }),
        |one| match (one.op, one.outcome.clone()) {
            (AdminOr::Admin(_), _) => Outcome::Fail("administrative".into()),
            (_, Outcome::Ok(AdminOr::Machine(ret))) => Outcome::Ok(ret),
            // The answer is of the wrong kind. It stays so, and the judge rejects it.
            (AdminOr::Machine(KvOp::Read { .. }), Outcome::Ok(_)) => Outcome::Ok(KvRet::Written),
            (_, Outcome::Ok(_)) => Outcome::Ok(KvRet::Value(None)),
            (_, Outcome::Fail(why)) => Outcome::Fail(why),
            (_, Outcome::Info(why)) => Outcome::Info(why),
        },
    )
}
