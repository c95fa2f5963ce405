//! The first pass: numbers the keys, indexes the appends, and finds the longest read of each key.

use hashbrown::HashTable;
use stormglass_core::op::txn::ListOp;

use super::{Append, ListOperation, Lists, NONE, Order, ReadId};
use crate::isolation::common::{CommitStatus, check_size, statuses};
use crate::isolation::intern::{Interner, hash_write};

pub(super) fn first_pass(operations: &[ListOperation]) -> Result<Lists<'_>, String> {
    let mut lists = Lists {
        operations,
        statuses: statuses(operations)?,
        keys: Interner::new(),
        appends: Vec::new(),
        starts: Vec::with_capacity(operations.len() + 1),
        table: HashTable::with_capacity(operations.len()),
        step_keys: Vec::with_capacity(4 * operations.len()),
        orders: Vec::new(),
        reads: Vec::new(),
    };
    // The latest append to each key, to find those that are not the last of their transaction.
    let mut latest: Vec<u32> = Vec::new();
    check_size(operations.len(), operations.iter().map(|operation| operation.op.0.len()).sum())?;
    for (index, operation) in operations.iter().enumerate() {
        lists.starts.push(lists.appends.len() as u32);
        let returned = operation.outcome.ok();
        let mut slot = 0;
        for step in &operation.op.0 {
            let (ListOp::Read { key } | ListOp::Append { key, .. }) = *step;
            let number = lists.keys.number(key);
            lists.step_keys.push(number);
            if number as usize == lists.orders.len() {
                let (kept, kept_before) = (Vec::new(), Vec::new());
                lists.orders.push(Order { longest: None, kept, kept_before, is_disputed: false });
                latest.push(NONE);
            }
            match *step {
                ListOp::Append { value, .. } => {
                    let append =
                        Append { value, transaction: index as u32, key: number, place: NONE, is_final: true };
                    lists.enter(append, &mut latest[number as usize])?;
                }
                ListOp::Read { .. } => {
                    slot += 1;
                    let read = ReadId { transaction: index as u32, slot: slot - 1 };
                    let Some(list) = returned.and_then(|reads| reads.0.get(slot as usize - 1)) else {
                        continue;
                    };
                    let longest = lists.orders[number as usize].longest;
                    if longest.is_none_or(|longest| lists.list(longest).len() < list.len()) {
                        lists.orders[number as usize].longest = Some(read);
                    }
                }
            }
        }
        if returned.is_some_and(|reads| reads.0.len() != slot as usize) {
            return Err(format!(
                "operation {index} has {slot} reads, but another number of results: it is malformed"
            ));
        }
    }
    lists.starts.push(lists.appends.len() as u32);
    Ok(lists)
}

impl Lists<'_> {
    /// Adds an append. Fails if the same value was already appended to the key.
    fn enter(&mut self, append: Append, latest: &mut u32) -> Result<(), String> {
        let Lists { appends, table, .. } = self;
        let fresh = appends.len() as u32;
        let key_and_value = |&known: &u32| (appends[known as usize].key, appends[known as usize].value);
        let new = (append.key, append.value);
        let entry = table.entry(
            hash_write(new),
            |known| key_and_value(known) == new,
            |known| hash_write(key_and_value(known)),
        );
        let number = *entry.or_insert(fresh).get();
        if number != fresh {
            let (value, key) = (append.value, self.keys.name(append.key));
            let (first, second) = (appends[number as usize].transaction, append.transaction);
            return Err(format!(
                "{value} is appended to key {key} twice, by operations {first} and {second}, so a read does \
                 not identify its append"
            ));
        }
        appends.push(append);
        if let Some(before) = appends.get_mut(*latest as usize)
            && before.transaction == append.transaction
        {
            before.is_final = false;
        }
        *latest = fresh;
        Ok(())
    }

    /// Marks a transaction of unknown outcome as committed, because its append was read.
    pub(super) fn observed(&mut self, append: u32) {
        let status = &mut self.statuses[self.appends[append as usize].transaction as usize];
        if *status == CommitStatus::Unknown {
            *status = CommitStatus::Committed;
        }
    }
}
