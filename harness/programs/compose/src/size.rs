//! The limits of a project. With aliases, variables, `extends` and `include`, a short text can stand for any number of values.

use std::cell::Cell;

use stormglass_files::variables::{Budget, MOST_BYTES};

use crate::node::{Node, Result, Value};

const MOST_VALUES: usize = 200_000;
/// A reference to variables needs about 10 KiB of memory.
const MOST_REFERENCES: usize = 100_000;

/// What a project has produced so far.
pub(crate) struct Size {
    most_values: usize,
    values: Cell<usize>,
    references: Cell<usize>,
    pub(crate) bytes: Budget,
}

impl Size {
    pub(crate) const fn new() -> Size {
        Size::with_most_values(MOST_VALUES)
    }

    pub(crate) const fn with_most_values(most_values: usize) -> Size {
        Size { most_values, values: Cell::new(0), references: Cell::new(0), bytes: Budget::of(MOST_BYTES) }
    }

    /// Counts values and bytes that the node `at` has added.
    pub(crate) fn add(&self, values: usize, bytes: usize, at: &Node) -> Result<()> {
        self.values.set(self.values.get().saturating_add(values));
        if self.values.get() > self.most_values {
            let what = "counting each use of an alias, a service or a file";
            return Err(at.error(format!("the project has more than {} values, {what}", self.most_values)));
        }
        self.bytes.spend(bytes).map_err(|why| at.error(why))
    }

    /// Counts values that are made from variables.
    pub(crate) fn add_references(&self, count: usize, at: &Node) -> Result<()> {
        self.references.set(self.references.get() + count);
        if self.references.get() > MOST_REFERENCES {
            return Err(
                at.error(format!("more than {MOST_REFERENCES} values of the project come from variables"))
            );
        }
        Ok(())
    }

    /// A copy of a node, for which the node `at` has asked.
    pub(crate) fn copy(&self, node: &Node, at: &Node) -> Result<Node> {
        let mut open = vec![node];
        while let Some(node) = open.pop() {
            self.add(1, node.name().len() + node.origin.as_ref().map_or(0, |it| it.written.len()), at)?;
            self.add_references(node.origin.iter().count(), at)?;
            match &node.value {
                Value::List(items) => open.extend(items),
                Value::Map(entries) => open.extend(entries.iter().flat_map(|(key, value)| [key, value])),
                _ => {}
            }
        }
        Ok(node.clone())
    }
}
