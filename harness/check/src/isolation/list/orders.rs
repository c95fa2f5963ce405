//! The second pass: derives the order of the versions of each key from its longest read.
//!
//! Reports errors in that order: elements that occur twice, that no transaction appended, that are based on an aborted
//! append, or that lack an earlier append of the same transaction.

use super::{ABORTED, Append, Lists, NONE, ReadId};
use crate::isolation::anomaly::Anomaly;
use crate::isolation::common::CommitStatus;
use crate::isolation::findings::Findings;

/// The meaning of an element of a list.
enum Element {
    /// The append of a committed transaction.
    Kept(u32),
    /// The append of a failed transaction.
    Aborted(u32),
    /// A second occurrence.
    Again(u32),
    /// No transaction appended it.
    Unwritten,
}

impl Lists<'_> {
    pub(super) fn order_versions(&mut self, findings: &mut Findings) {
        for key in 0..self.orders.len() as u32 {
            if let Some(longest) = self.orders[key as usize].longest {
                self.order_key(key, longest, findings);
            }
        }
    }

    fn order_key(&mut self, key: u32, longest: ReadId, findings: &mut Findings) {
        let list = self.list(longest);
        let mut kept: Vec<u32> = Vec::with_capacity(list.len());
        let mut aborted: Vec<u32> = Vec::new();
        let mut kept_before: Vec<u32> = Vec::new();
        for (index, &value) in list.iter().enumerate() {
            let element = self.element(key, value, &kept);
            if !matches!(element, Element::Kept(_)) && kept_before.is_empty() {
                kept_before.extend(0..=index as u32);
            }
            match element {
                Element::Kept(append) => {
                    self.appends[append as usize].place = kept.len() as u32;
                    self.observed(append);
                    self.judge_own_order(append, longest.transaction, findings);
                    kept.push(append);
                    for aborted in std::mem::take(&mut aborted) {
                        self.dirty_update(aborted, append, longest.transaction, findings);
                    }
                }
                Element::Aborted(append) => {
                    self.appends[append as usize].place = ABORTED;
                    aborted.push(append);
                }
                Element::Again(append) => self.duplicate(append, longest.transaction, findings),
                Element::Unwritten => self.unwritten(key, value, longest.transaction, findings),
            }
            if !kept_before.is_empty() {
                kept_before.push(kept.len() as u32);
            }
        }
        let order = &mut self.orders[key as usize];
        (order.kept, order.kept_before) = (kept, kept_before);
    }

    /// The previous append of the same transaction to this key must come before this one.
    fn judge_own_order(&self, append: u32, reader: u32, findings: &mut Findings) {
        let Append { transaction, key, value, .. } = self.appends[append as usize];
        let mut earlier = self.appends[self.starts[transaction as usize] as usize..append as usize].iter();
        let Some(missed) =
            earlier.rfind(|earlier| earlier.key == key).filter(|earlier| earlier.place == NONE)
        else {
            return;
        };
        let (missed, key) = (missed.value, self.keys.name(key));
        findings.add(Anomaly::IncompatibleOrder, &[transaction, reader], || {
            vec![
                format!("T1 appended {missed} to key {key}, and then {value}"),
                format!(
                    "T2 read {value} in the list of key {key} without {missed} before it: a contradiction"
                ),
            ]
        });
    }

    fn element(&self, key: u32, value: u64, kept: &[u32]) -> Element {
        let Some(append) = self.find(key, value) else { return Element::Unwritten };
        let Append { place, transaction, .. } = self.appends[append as usize];
        if kept.get(place as usize) == Some(&append) || place == ABORTED {
            Element::Again(append)
        } else if self.statuses[transaction as usize] == CommitStatus::Failed {
            Element::Aborted(append)
        } else {
            Element::Kept(append)
        }
    }

    /// Checks the elements of a list that is not a prefix of the longest one.
    pub(super) fn judge_disputed(&mut self, key: u32, read: ReadId, findings: &mut Findings) {
        let mut seen: Vec<u32> = Vec::new();
        for &value in self.list(read) {
            match self.find(key, value) {
                Some(append) => {
                    self.observed_unless_failed(append);
                    seen.push(append);
                }
                None => self.unwritten(key, value, read.transaction, findings),
            }
        }
        seen.sort_unstable();
        if let Some(pair) = seen.windows(2).find(|pair| pair[0] == pair[1]) {
            self.duplicate(pair[0], read.transaction, findings);
        }
    }

    fn observed_unless_failed(&mut self, append: u32) {
        if self.statuses[self.appends[append as usize].transaction as usize] != CommitStatus::Failed {
            self.observed(append);
        }
    }

    fn dirty_update(&self, aborted: u32, kept: u32, reader: u32, findings: &mut Findings) {
        let (aborted, kept) = (&self.appends[aborted as usize], &self.appends[kept as usize]);
        let key = self.keys.name(aborted.key);
        findings.add(Anomaly::DirtyUpdate, &[aborted.transaction, kept.transaction, reader], || {
            let (lost, value) = (aborted.value, kept.value);
            vec![
                format!("T1 appended {lost} to key {key} and failed"),
                format!("T2 appended {value} to key {key} and committed"),
                format!("T3 read {lost} before {value}, so T2 depends on an aborted append: a contradiction"),
            ]
        });
    }

    fn duplicate(&self, append: u32, reader: u32, findings: &mut Findings) {
        let append = &self.appends[append as usize];
        findings.add(Anomaly::DuplicateElements, &[append.transaction, reader], || {
            let (value, key) = (append.value, self.keys.name(append.key));
            vec![
                format!("T1 appended {value} to key {key} once"),
                "T2 read it twice in one list: a contradiction".to_owned(),
            ]
        });
    }

    fn unwritten(&self, key: u32, value: u64, reader: u32, findings: &mut Findings) {
        let key = self.keys.name(key);
        findings.add(Anomaly::UnwrittenRead, &[reader], || {
            vec![format!(
                "T1 read {value} in the list of key {key}, which no transaction appended: a contradiction"
            )]
        });
    }
}
