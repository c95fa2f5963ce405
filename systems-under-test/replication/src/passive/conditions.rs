//! The rare situations that a storm should reach.

use super::Mode;

pub(crate) const OLD_EPOCH_REFUSED: &str = "a replica refuses an append of an old epoch";
pub(crate) const LOG_REWOUND: &str = "a backup rewinds its log";
pub(crate) const APPOINTMENT_DECLINED: &str = "a restarted replica declines to be primary";
pub(crate) const RETRY_ACROSS_EPOCHS: &str = "a primary finds a retried operation in an earlier epoch";
pub(crate) const TOO_FEW_ANSWERS: &str = "a seal ends without an eligible replica";
pub(crate) const ARBITER_RESTARTED: &str = "the arbiter restarts in an epoch without a primary";
pub(crate) const REMOVAL_REQUESTED: &str = "a primary asks to remove a backup from the in-sync set";
pub(crate) const ANSWER_PASSED_OVER: &str = "a promotion passes over a replica that is not in sync";
pub(crate) const REPLY_DEGRADED: &str = "a primary replies without waiting longer for its backups";

/// The conditions that this mode can reach.
pub(crate) fn all(mode: Mode) -> Vec<&'static str> {
    let mut all = vec![
        OLD_EPOCH_REFUSED,
        LOG_REWOUND,
        APPOINTMENT_DECLINED,
        RETRY_ACROSS_EPOCHS,
        TOO_FEW_ANSWERS,
        ARBITER_RESTARTED,
    ];
    match mode {
        Mode::Synchronous { .. } => all.extend([REMOVAL_REQUESTED, ANSWER_PASSED_OVER]),
        Mode::SemiSynchronous { degrade_after: Some(_), .. } => all.push(REPLY_DEGRADED),
        Mode::SemiSynchronous { .. } | Mode::Asynchronous => {}
    }
    all
}
