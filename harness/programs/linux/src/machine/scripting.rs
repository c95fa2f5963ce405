//! What the script of a run needs of a machine.

use stormglass_core::disk::{Disk, SyncFate};

use super::Machine;
use crate::descriptors::unix::channel;

/// Answers a [question](crate::Notice::Asked). The program reads the answer in the next step.
pub fn answer(machine: &mut Machine, question: u64, bytes: &[u8]) {
    channel::answer(&mut machine.os, question, bytes);
}

/// Lets all syncs in progress succeed, for a machine that runs outside of the kernel. Returns whether there were any.
pub fn finish_syncs(machine: &mut Machine, disk: &mut Disk) -> bool {
    let syncs = machine.os.fs.running_syncs();
    for &sync in &syncs {
        machine.synced(sync, disk.finish_sync(sync, SyncFate::Durable).unwrap_or(Ok(())));
    }
    !syncs.is_empty()
}
