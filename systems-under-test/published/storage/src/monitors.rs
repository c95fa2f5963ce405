//! Compares the engine with a map.

use stormglass::prelude::*;

use crate::operation::{Change, Contents};
use crate::system::{Event, StorageEngine};

type World<'a> = &'a dyn View<StorageEngine>;

pub(crate) fn all() -> Vec<Box<dyn Monitor<StorageEngine>>> {
    vec![Box::new(Durable::default()), Box::new(NoErrors)]
}

#[derive(Clone, Default)]
struct Durable {
    committed: Contents,
    /// The results of the commits since then. One that a recovery has shown may still be lost: it was never acknowledged.
    interrupted: Vec<Contents>,
    /// What the next commit builds on.
    current: Contents,
}

impl Monitor<StorageEngine> for Durable {
    fn name(&self) -> &'static str {
        "durable"
    }

    fn about(&self) -> &'static str {
        "a scan finds exactly the result of the last acknowledged commit, or of a later one"
    }

    fn on_event(&mut self, _at: Time, node: NodeId, event: &Event, world: World<'_>) -> Verdict {
        // Clients use only the first node.
        if node != world.cluster().nodes()[0] {
            return Verdict::Ok;
        }
        match event {
            Event::Begun(changes) => {
                for &Change { key, value } in changes {
                    match value {
                        Some(value) => self.current.insert(key, value),
                        None => self.current.remove(&key),
                    };
                }
                self.interrupted.push(self.current.clone());
            }
            Event::Committed => {
                self.committed.clone_from(&self.current);
                self.interrupted.clear();
            }
            Event::Found(found) if *found == self.committed || self.interrupted.contains(found) => {
                self.current.clone_from(found);
            }
            Event::Found(found) => {
                let summary = format!("{node} finds {found:?}, but it has committed {:?}", self.committed);
                return Violation::new(self.name(), summary).into();
            }
            Event::DiskFailed(_) | Event::EngineFailed(_) => {}
        }
        Verdict::Ok
    }
}

#[derive(Clone)]
struct NoErrors;

impl Monitor<StorageEngine> for NoErrors {
    fn name(&self) -> &'static str {
        "no-errors"
    }

    fn about(&self) -> &'static str {
        "the engine fails only if the disk has returned an error since it was opened"
    }

    fn on_event(&mut self, _at: Time, node: NodeId, event: &Event, _world: World<'_>) -> Verdict {
        let Event::EngineFailed(error) = event else { return Verdict::Ok };
        Violation::new(self.name(), format!("the engine on {node} fails on a working disk: {error}")).into()
    }
}
