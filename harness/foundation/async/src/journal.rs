//! The [journal](stormglass_core::journal) for async nodes.

use stormglass_core::journal::{self, RecoveryError};
use stormglass_core::system::System;
use stormglass_core::time::Duration;

use crate::context::AsyncContext;

/// The pause after the disk has refused an operation.
const RETRY: Duration = Duration::from_millis(50);

/// An append-only file of records with `N` numbers each. It survives torn writes and failed syncs, and waits while the disk fails.
///
/// [`records::Journal`](crate::records::Journal) holds records of any type.
pub struct Journal<S: System, const N: usize> {
    cx: AsyncContext<S>,
    file: journal::Journal<N>,
}

impl<S: System, const N: usize> Journal<S, N> {
    /// Opens or creates the file, and returns its records in order. They are all durable.
    ///
    /// # Errors
    /// If a durable record is corrupt. Storms do that only to a system that [survives](System::survives) the loss of a copy.
    pub async fn open(
        cx: &AsyncContext<S>,
        name: &str,
    ) -> Result<(Journal<S, N>, Vec<[u64; N]>), RecoveryError> {
        loop {
            let mut records = Vec::new();
            let keep = |record: &[u64; N]| {
                records.push(*record);
                Some(())
            };
            match cx.in_step(|cx| journal::Journal::open(name, cx, keep)) {
                Ok(file) => {
                    let mut journal = Journal { cx: cx.clone(), file };
                    journal.sync().await;
                    return Ok((journal, records));
                }
                Err(RecoveryError::Refused) => cx.sleep(RETRY).await,
                Err(corrupt) => return Err(corrupt),
            }
        }
    }

    /// Adds a record, and returns when it is durable. If this is cancelled, the record may still become durable.
    pub async fn append(&mut self, record: [u64; N]) {
        self.append_all(&[record]).await;
    }

    /// Adds several records with one sync. A crash may keep only the first ones.
    pub(crate) async fn append_all(&mut self, records: &[[u64; N]]) {
        records.iter().for_each(|record| _ = self.file.append(record));
        self.sync().await;
    }

    async fn sync(&mut self) {
        while self.file.durable() < self.file.end() {
            let mut has_failed = self.cx.in_step(|cx| self.file.flush(cx)).is_err();
            while let Some(sync) = self.file.pending_sync() {
                let result = self.cx.completed(sync).await;
                self.file.on_synced(sync, &result);
                has_failed |= result.is_err();
            }
            if has_failed {
                self.cx.sleep(RETRY).await;
            }
        }
    }
}
