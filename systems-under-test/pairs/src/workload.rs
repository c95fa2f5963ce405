//! Random commands for each state machine. They use few keys, locks, members and accounts, so that they depend on each other.

use serde::Deserialize;
use stormglass_core::id::{ClientId, NodeId};
use stormglass_core::op::kv::KvOp;
use stormglass_core::random::Draws;
use stormglass_core::time::Duration;
use stormglass_plan::problem::Problem;
use stormglass_plan::workload::{OperationSlot, Operations, Schedule, Workload};
use stormglass_state_machines::{DirectoryCommand, Epoch, LedgerCommand, LockCommand, Session, Transaction};

use crate::machine::{ABSENT_CLIENT, AnyCommand};

/// The workload of one state machine.
pub struct MachineWorkload {
    /// The value of `workload.custom.machine`.
    pub name: &'static str,
    command: fn(OperationSlot, &mut Draws) -> AnyCommand,
    /// A run ends with this write, and with this read of each client.
    write: AnyCommand,
    read: AnyCommand,
}

/// The columns of the table.
pub const MACHINES: [MachineWorkload; 4] = [
    MachineWorkload {
        name: "key-value",
        command: store,
        write: AnyCommand::Store(KvOp::Write { key: 1, value: 0 }),
        read: AnyCommand::Store(KvOp::Read { key: 0 }),
    },
    MachineWorkload {
        name: "lock-table",
        command: locks,
        write: AnyCommand::Locks(LockCommand::Watch { session: Session(0), lock: 1 }),
        read: AnyCommand::Locks(LockCommand::Ask { session: Session(0), lock: 0 }),
    },
    MachineWorkload {
        name: "directory",
        command: directory,
        write: AnyCommand::Directory(DirectoryCommand::Join { member: NodeId(4), boot: 0 }),
        read: AnyCommand::Directory(DirectoryCommand::Find {}),
    },
    MachineWorkload {
        name: "ledger",
        command: ledger,
        write: AnyCommand::Ledger(LedgerCommand::Deposit { account: 0, amount: 1 }),
        read: AnyCommand::Ledger(LedgerCommand::Balance { account: 0 }),
    },
];

/// The settings in `[workload.custom]`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Settings {
    machine: String,
    /// Operations per second, of all clients together.
    rate: u32,
}

impl Operations for AnyCommand {
    const WORKLOAD: &'static str = "custom";

    fn draw(workload: &Workload, schedule: &mut Schedule<'_, AnyCommand>) -> Result<(), Problem> {
        let Settings { machine, rate } = workload.custom()?;
        let Some(machine) = MACHINES.iter().find(|known| known.name == machine) else {
            let problem =
                Problem::new("workload.custom.machine", format!("there is no state machine `{machine}`"));
            return Err(problem.expected(MACHINES.map(|known| known.name).join(", ")));
        };
        if schedule.clients() > ABSENT_CLIENT.0 {
            let problem = Problem::new("cluster.clients", "an answer has too few bits for so many sessions");
            return Err(problem.expected(format!("at most {}", ABSENT_CLIENT.0)));
        }
        schedule.traffic(rate, machine.command);
        let write = (ClientId(0), machine.write);
        let reads = (0..schedule.clients()).map(|client| (ClientId(client), machine.read));
        schedule.last([write].into_iter().chain(reads).collect::<Vec<_>>().into_iter());
        Ok(())
    }

    fn kind(&self) -> &'static str {
        if self.is_read() { "read" } else { "write" }
    }
}

/// One of `count` keys, locks or accounts.
fn one_of(count: u64, slot: OperationSlot, draws: &mut Draws) -> u64 {
    if slot.hot { 0 } else { draws.below(count) }
}

fn store(slot: OperationSlot, draws: &mut Draws) -> AnyCommand {
    let (key, value) = (one_of(2, slot, draws), draws.below(3));
    AnyCommand::Store(match draws.below(3) {
        0 => KvOp::Read { key },
        1 => KvOp::Write { key, value },
        _ => KvOp::Cas { key, expect: draws.below(3), value },
    })
}

fn locks(slot: OperationSlot, draws: &mut Draws) -> AnyCommand {
    let (session, lock) = (Session(slot.client.0.into()), one_of(2, slot, draws));
    let ttl = Duration::from_millis(draws.between(100, 800));
    AnyCommand::Locks(match draws.below(20) {
        _ if slot.id == 1 => LockCommand::Open { client: ABSENT_CLIENT, ttl },
        kind if kind < 4 || slot.id < 6 => LockCommand::Open { client: slot.client, ttl },
        4 => LockCommand::End { session },
        5..11 => LockCommand::Acquire { session, lock },
        11..13 => LockCommand::Release { session, lock },
        13..15 => LockCommand::Watch { session, lock },
        _ => LockCommand::Ask { session, lock },
    })
}

fn directory(slot: OperationSlot, draws: &mut Draws) -> AnyCommand {
    let (member, boot) = (NodeId(1 + one_of(3, slot, draws) as u32), recent(slot, draws));
    AnyCommand::Directory(match draws.below(10) {
        0..2 => DirectoryCommand::Join { member, boot },
        2 => DirectoryCommand::Leave { member, boot },
        3..6 => DirectoryCommand::Appoint { member, after: Epoch(draws.below(4) / 3) },
        6 => DirectoryCommand::Watch { watcher: slot.client.into() },
        _ => DirectoryCommand::Find {},
    })
}

fn ledger(slot: OperationSlot, draws: &mut Draws) -> AnyCommand {
    let (account, amount) = (one_of(2, slot, draws), draws.between(1, 100) as u32);
    let transaction = Transaction(recent(slot, draws));
    AnyCommand::Ledger(match draws.below(14) {
        kind if kind < 2 || slot.id < 4 => LedgerCommand::Deposit { account, amount },
        2..4 => LedgerCommand::Transfer { from: account, to: 1 - account, amount },
        4..7 => LedgerCommand::Prepare { transaction, account, change: amount.cast_signed() - 60 },
        7..9 => LedgerCommand::Commit { transaction },
        9 => LedgerCommand::Abort { transaction },
        _ => LedgerCommand::Balance { account },
    })
}

/// A number that grows slowly during a run, and is sometimes outdated. The ids of a surge begin at a multiple of 2³².
fn recent(slot: OperationSlot, draws: &mut Draws) -> u64 {
    u64::from(slot.id as u32) / 10 + draws.below(2)
}
