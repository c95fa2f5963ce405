//! A history from a file, with everything that the file leaves open.

use std::borrow::Cow;
use std::collections::BTreeMap;

use stormglass_core::history::History;
use stormglass_core::id::ClientId;

use crate::format::Loaded;
use crate::order::Doubt;
use crate::stamp::Times;
use crate::steps::{self, Copier, Step};

/// The result of [`ReadOptions::read`](crate::ReadOptions::read).
#[derive(Clone, Debug)]
pub struct Recording<Op, Ret> {
    /// All operations, as the file has them. Judge the histories of [`Recording::objects`].
    pub loaded: Loaded<Op, Ret>,
    /// What is known about the times.
    pub times: Times,
    /// Whether the file says when operations began. If it has only completions, each operation begins when the previous one of its
    /// process ends, and checks of real time mean nothing.
    pub has_invocations: bool,
    /// Whether the file says which operations belong to one process.
    pub has_processes: bool,
    /// Whether all arguments are pairs, which were read as plain values but may be `[key value]`.
    pub has_pairs: bool,
    /// Whether it looks like the published logs of etcd, in which a compare-and-set fails only if its comparison does.
    pub is_etcd_log: bool,
    /// How many of the skipped lines are not events at all.
    pub other_lines: u64,
    /// The clients that stand for processes with names, each with its name.
    pub named_clients: Vec<(ClientId, String)>,
    /// The key of each operation, if there are several objects that the operations do not tell apart.
    pub(crate) keys: Option<Vec<u64>>,
    pub(crate) other_order: Option<(Doubt, Vec<Step>)>,
}

/// The history of one object, and its key if the file has several objects.
pub type Object<'a, Op, Ret> = (Option<u64>, Cow<'a, History<Op, Ret>>);

impl<Op: Clone, Ret: Clone> Recording<Op, Ret> {
    /// The history of each key, if the operations have no key of their own, as those of queues and counters. Otherwise the whole
    /// history.
    #[must_use]
    pub fn objects(&self) -> Vec<Object<'_, Op, Ret>> {
        match self.keys {
            None => vec![(None, Cow::Borrowed(&self.loaded.history))],
            Some(_) => self.split(&steps::of(&self.loaded.history)),
        }
    }

    /// Why the events may have happened in another order, if they may.
    #[must_use]
    pub fn doubt(&self) -> Option<Doubt> {
        self.other_order.as_ref().map(|&(doubt, _)| doubt)
    }

    /// As [`Recording::objects`], in the other order of [`Recording::doubt`]. Empty if there is no doubt.
    #[must_use]
    pub fn objects_in_other_order(&self) -> Vec<Object<'_, Op, Ret>> {
        self.other_order.as_ref().map_or(Vec::new(), |(_, steps)| self.split(steps))
    }

    fn split(&self, steps: &[Step]) -> Vec<Object<'_, Op, Ret>> {
        let mut copier = Copier::new(&self.loaded.history);
        let mut objects: BTreeMap<Option<u64>, History<Op, Ret>> = BTreeMap::new();
        for &step in steps {
            let key = self.keys.as_ref().map(|keys| keys[step.operation.0]);
            copier.copy(step, objects.entry(key).or_default());
        }
        objects.into_iter().map(|(key, history)| (key, Cow::Owned(history))).collect()
    }
}
