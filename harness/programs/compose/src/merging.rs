//! Puts a later file on top of an earlier one, or a service on top of the one that it extends.
//!
//! As in Compose, this has two steps. The keys with `!reset` or `!override` are removed from the earlier values, and then one rule merges
//! the long forms: mappings by their keys, and lists by appending.

use std::collections::{BTreeMap, BTreeSet};

use crate::node::{Node, Tag, Value};

/// The keys of a document that have a tag, with the keys that lead to them.
#[derive(Default)]
pub(crate) struct Resets {
    has_tag: bool,
    below: BTreeMap<String, Resets>,
}

impl Resets {
    /// Removes all tags, and the values that have `!reset`.
    pub(crate) fn take(node: &mut Node) -> Resets {
        if node.tag.is_some() {
            untag(node);
            return Resets { has_tag: true, ..Resets::default() };
        }
        let mut resets = Resets::default();
        match &mut node.value {
            Value::Map(entries) => entries.retain_mut(|(key, value)| {
                let (stays, own) = (value.tag != Some(Tag::Reset), Resets::take(value));
                if own.has_tag || !own.below.is_empty() {
                    resets.below.entry(key.name().to_owned()).or_insert(own);
                }
                stays
            }),
            Value::List(items) => {
                items.retain(|item| item.tag != Some(Tag::Reset));
                items.iter_mut().for_each(|item| _ = Resets::take(item));
            }
            _ => {}
        }
        resets
    }

    /// Removes these keys from an earlier document. Compose does not look for keys in a list such as `[NAME=value]`.
    pub(crate) fn apply(&self, earlier: &mut Node) {
        if let (Value::Map(entries), false) = (&mut earlier.value, earlier.is_list || self.below.is_empty()) {
            entries.retain_mut(|(key, value)| {
                let own = self.below.get(key.name());
                own.inspect(|own| own.apply(value)).is_none_or(|own| !own.has_tag)
            });
        }
    }

    /// The same for an earlier value that belongs at this entry of a section.
    pub(crate) fn apply_at(&self, section: &str, name: &str, earlier: &mut Node) {
        if let Some(own) = self.below.get(section).and_then(|it| it.below.get(name)) {
            own.apply(earlier);
        }
    }
}

/// Compose ignores the tags inside of a value that has one.
fn untag(node: &mut Node) {
    node.tag = None;
    match &mut node.value {
        Value::Map(entries) => {
            // A key with `!reset` can be there twice, because of `<<`.
            let mut names = BTreeSet::new();
            entries.retain(|(key, _)| names.insert(key.name().to_owned()));
            entries.iter_mut().for_each(|(_, value)| untag(value));
        }
        Value::List(items) => items.iter_mut().for_each(untag),
        _ => {}
    }
}

/// Puts `over` on top of `base`.
pub(crate) fn merge(base: &mut Node, mut over: Node) {
    match (&mut base.value, &mut over.value) {
        _ if over.tag == Some(Tag::Override) => *base = over,
        (Value::Map(old), Value::Map(new)) => {
            let places = BTreeMap::from_iter(
                new.iter().enumerate().map(|(index, it)| (it.0.name().to_owned(), index)),
            );
            let mut new = Vec::from_iter(new.drain(..).map(Some));
            for (key, own) in old.iter_mut() {
                if let Some((_, value)) = places.get(key.name()).and_then(|&index| new[index].take()) {
                    merge(own, value);
                }
            }
            old.extend(new.into_iter().flatten());
            base.is_list |= over.tag == Some(Tag::Assignments);
        }
        (Value::List(old), Value::List(new)) => old.append(new),
        (_, Value::Null) => {}
        _ => *base = over,
    }
}
