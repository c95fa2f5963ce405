//! The kinds of workloads.

use serde::Deserialize;

/// The key in the `params` of a plan that names its workload. Without it, the workload is `kv`.
pub(crate) const WORKLOAD: &str = "workload";
/// What each account of a bank has at first.
pub(crate) const BALANCE: i64 = 100;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum WorkloadKind {
    #[default]
    Kv,
    Lock,
    ListAppend,
    Set,
    Counter,
    Echo,
    UniqueIds,
    Bank,
    RwRegister,
    Queue,
    Log,
    Commands,
    /// The users and the test suite of a stack.
    Stack,
    /// A test in Rust has its own operations and judges.
    Test,
    /// There are no operations, and monitors judge the programs.
    #[serde(skip)]
    Nothing,
}
