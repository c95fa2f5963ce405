//! State machines that protocols replicate. Each is deterministic, and knows nothing of the protocol: see
//! [`StateMachine`](stormglass_kit::StateMachine).
//!
//! | state machine | what it holds |
//! |---|---|
//! | [`KeyValueStore`] | a number for each key |
//! | [`LockTable`] | sessions of clients, locks with their queues and fencing tokens |
//! | [`Directory`] | the members of a group, and its primary in each epoch |
//! | [`Ledger`] | accounts, and transfers that are prepared for two-phase commit |
//! | [`Administered`] | any of these, and the configuration of the group that replicates it |
//!
//! Several commands of one client must arrive in order and once. Protocols ensure this with the sequence numbers of requests.

mod administered;
mod directory;
mod key_value;
mod ledger;
mod lock_table;

pub use administered::{AdminOr, Administered, administered_kv};
pub use directory::{Directory, DirectoryAnswer, DirectoryCommand, Epoch, View};
pub use key_value::KeyValueStore;
pub use ledger::{Ledger, LedgerAnswer, LedgerCommand, Phase, Transaction};
pub use lock_table::{LockAnswer, LockCommand, LockTable, LockTableBug, Session, Token};
