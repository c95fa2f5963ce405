//! The content of a YAML file, apart from its layout.

use crate::dice::Dice;

#[derive(Clone)]
pub(crate) enum Tree {
    Null,
    Text(String),
    /// It is written as it is, such as a number or an alias.
    Raw(String),
    List(Vec<Tree>),
    Map(Entries),
    /// A value after a tag or an anchor.
    Marked(String, Box<Tree>),
}

pub(crate) type Entries = Vec<(String, Tree)>;

impl<T: Into<String>> From<T> for Tree {
    fn from(text: T) -> Tree {
        Tree::Text(text.into())
    }
}

/// Of entries with one key, the first counts.
pub(crate) fn map<K: Into<String>>(entries: impl IntoIterator<Item = (K, Tree)>) -> Tree {
    let mut unique = Entries::new();
    for (key, value) in entries {
        let key = key.into();
        if unique.iter().all(|(other, _)| *other != key) {
            unique.push((key, value));
        }
    }
    Tree::Map(unique)
}

impl Tree {
    pub(crate) fn marked(self, mark: impl Into<String>) -> Tree {
        Tree::Marked(mark.into(), self.into())
    }

    pub(crate) fn has_tag(&self) -> bool {
        match self {
            Tree::List(items) => items.iter().any(Tree::has_tag),
            Tree::Map(entries) => entries.iter().any(|(_, value)| value.has_tag()),
            other => matches!(other, Tree::Marked(..)),
        }
    }

    /// The same document with some values in extensions at its top, from which aliases and `<<` take them.
    pub(crate) fn with_anchors(&self, dice: &mut Dice) -> Tree {
        let (Tree::Map(mut entries), mut anchors) = (self.clone(), Entries::new()) else {
            return self.clone();
        };
        entries.iter_mut().for_each(|(_, value)| value.move_out(dice, &mut anchors));
        Tree::Map([anchors, entries].concat())
    }

    fn move_out(&mut self, dice: &mut Dice, anchors: &mut Entries) {
        // In a list after `<<`, a tag has another meaning.
        let has_tag = self.has_tag();
        match self {
            Tree::List(items) => items.iter_mut().for_each(|item| item.move_out(dice, anchors)),
            Tree::Map(entries) => entries.iter_mut().for_each(|(_, value)| value.move_out(dice, anchors)),
            Tree::Marked(..) => return,
            _ => {}
        }
        match self {
            Tree::Map(entries) if dice.one_in(8) => {
                let mut parts = dice.some(1..if has_tag { 2 } else { 3 }, |_| Entries::new());
                for (key, value) in std::mem::take(entries) {
                    let place = dice.below(parts.len() + 1);
                    // An own key or an earlier mapping hides the same key in a later one.
                    if matches!(value, Tree::Text(_)) && place < parts.len() && dice.one_in(2) {
                        parts[place].push((key.clone(), "hidden".into()));
                    }
                    place.checked_sub(1).map_or(&mut *entries, |place| &mut parts[place]).push((key, value));
                }
                let mut aliases =
                    Vec::from_iter(parts.into_iter().map(|it| alias(Tree::Map(it), dice, anchors)));
                let merged = if aliases.len() == 1 && (has_tag || dice.one_in(2)) {
                    aliases.remove(0)
                } else {
                    Tree::List(aliases)
                };
                entries.insert(dice.below(entries.len() + 1), ("<<".to_owned(), merged));
            }
            _ if dice.one_in(20) => *self = alias(self.clone(), dice, anchors),
            _ => {}
        }
    }
}

fn alias(value: Tree, dice: &mut Dice, anchors: &mut Entries) -> Tree {
    let name = format!("{}{}", dice.pick(&["a", "common-", "Base_", "v1."]), anchors.len());
    // Compose merges the extensions of all files.
    anchors.push((format!("x-{name}-{}", dice.below(1_000_000)), value.marked(format!("&{name}"))));
    Tree::Raw(format!("*{name}"))
}
