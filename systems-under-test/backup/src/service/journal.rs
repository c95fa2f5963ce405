//! The journal of a server. After a restart, it supplies the writes that no backup has yet.

use std::collections::VecDeque;

use stormglass_core::journal::{Journal, RecoveryError};
use stormglass_core::prelude::*;
use stormglass_kit::{Command, Index};

use super::Backup;
use crate::Point;

const FILE: &str = "journal";

#[derive(Clone, Debug)]
pub(super) struct WriteJournal {
    pub(super) file: Journal<7>,
    /// The writes that may not be in the vault, in order.
    pub(super) unsaved: VecDeque<(Point, Command)>,
}

impl WriteJournal {
    /// Reads the journal. A corrupt one is deleted, which loses no more than the loss of the disk would. Try again after an error.
    pub(super) fn open(cx: &mut Context<'_, Backup>) -> Result<WriteJournal, RecoveryError> {
        let mut unsaved = VecDeque::new();
        let file = Journal::open(FILE, cx, |&[index, entry @ ..]: &[u64; 7]| {
            let (epoch, command) = Command::decode(entry)?;
            unsaved.push_back((Point { epoch, index: Index(index) }, command));
            Some(())
        });
        if matches!(file, Err(RecoveryError::Corrupt)) {
            cx.disk().remove(FILE)?;
        }
        Ok(WriteJournal { file: file?, unsaved })
    }

    pub(super) fn append(&mut self, point: Point, command: Command) {
        let mut record = [point.index.0; 7];
        record[1..].copy_from_slice(&command.encode(point.epoch));
        self.file.append(&record);
        self.unsaved.push_back((point, command));
    }

    pub(super) fn forget_up_to(&mut self, saved: Point) {
        while self.unsaved.pop_front_if(|(point, _)| *point <= saved).is_some() {}
    }
}
