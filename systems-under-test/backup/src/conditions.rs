//! The rare situations that storms should reach in backups, restores and takeovers.

pub(crate) const OWN_MANIFEST_FOUND: &str = "a writer finds its own manifest after a failed precondition";
pub(crate) const EPOCH_RACE_LOST: &str = "a writer loses its epoch to a rival with the same epoch";
pub(crate) const FENCED_AFTER_CLAIM: &str = "a writer that had claimed the manifest is fenced";
pub(crate) const MANIFEST_DESTROYED: &str = "a writer finds its manifest destroyed";
pub(crate) const SUCCESSOR_SPARED: &str = "a cleanup spares the pieces of a later writer";
pub(crate) const PIECE_EXPIRED: &str = "a piece leaves the manifest while a restore needs it";
pub(crate) const RESTORED_FROM_LOCAL: &str = "a new primary restores a backup from the local store";
pub(crate) const JOURNAL_REPLAYED: &str =
    "a new primary adds commands from its journal to the restored state";

/// The conditions of writers, restorers and object stores, for a system that embeds them.
#[must_use]
pub fn conditions(store: &crate::StoreSettings) -> Vec<&'static str> {
    let archive = [
        OWN_MANIFEST_FOUND,
        EPOCH_RACE_LOST,
        FENCED_AFTER_CLAIM,
        MANIFEST_DESTROYED,
        SUCCESSOR_SPARED,
        PIECE_EXPIRED,
    ];
    [&archive[..], &crate::store::conditions::of(store)].concat()
}
