//! The size of the data, and the order in which it is restored. Values are numbers: sizes only decide how long a restore takes.

use std::fmt;
use std::str::FromStr;

use bytesize::ByteSize;
use serde::{Deserialize, Serialize};
use stormglass_core::numbered::sort_by_key;
use stormglass_core::time::Duration;

const CLASSES_MAX: usize = 8;

/// The classes of data, in the order of their priorities.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "Vec<Class>", into = "Vec<Class>")]
pub(crate) struct Data([Option<Class>; CLASSES_MAX]);

/// Keys that are restored together.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct Class {
    /// Classes with lower numbers are restored and served first.
    priority: u32,
    /// Its keys: `0..4` are the first four. Exactly one class leaves this out, and has all other keys.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<String>")]
    keys: Option<Keys>,
    /// Its size: `500GB`.
    #[schemars(with = "String")]
    size: Size,
    /// The longest time for which it may be away. Default: the `rto` of `[availability]`, if there is one.
    #[serde(skip_serializing_if = "Option::is_none")]
    rto: Option<Duration>,
}

impl Data {
    pub(crate) const fn is_empty(&self) -> bool {
        self.0[0].is_none()
    }

    /// Without declared classes, all keys are in one.
    pub(crate) fn classes(&self) -> usize {
        self.iter().count().max(1)
    }

    /// The index of the class that has this key.
    pub(crate) fn class_of(&self, key: u64) -> usize {
        let named = self.iter().position(|class| class.keys.is_some_and(|keys| keys.contains(key)));
        named.or_else(|| self.iter().position(|class| class.keys.is_none())).unwrap_or(0)
    }

    pub(crate) fn priority(&self, class: usize) -> u32 {
        self.0[class].map_or(1, |class| class.priority)
    }

    /// The priority of each declared class, with its `rto`.
    pub(crate) fn objectives(&self) -> impl Iterator<Item = (u32, Option<Duration>)> {
        self.iter().map(|class| (class.priority, class.rto))
    }

    /// Whether the class with this index has some of these keys.
    pub(crate) fn has(&self, class: usize, keys: Keys) -> bool {
        let edges = self.iter().filter_map(|class| class.keys).flat_map(|own| [own.start, own.end]);
        edges.chain([keys.start]).any(|key| keys.contains(key) && self.class_of(key) == class)
    }

    /// The bytes in those of the first `classes` that have some of these keys.
    pub(super) fn size_of(&self, keys: Keys, classes: usize) -> u128 {
        let needed = self.iter().enumerate().take(classes).filter(|&(index, _)| self.has(index, keys));
        needed.map(|(_, class)| u128::from(class.size.0)).sum()
    }

    fn iter(&self) -> impl Iterator<Item = &Class> {
        self.0.iter().flatten()
    }
}

impl TryFrom<Vec<Class>> for Data {
    type Error = String;

    fn try_from(mut classes: Vec<Class>) -> Result<Data, String> {
        if classes.len() > CLASSES_MAX {
            return Err(format!(
                "there are {} classes of data, but at most {CLASSES_MAX} are possible",
                classes.len()
            ));
        }
        sort_by_key(&mut classes, |class| class.priority);
        if let Some(pair) = classes.windows(2).find(|pair| pair[0].priority == pair[1].priority) {
            return Err(format!("two classes of data have priority {}", pair[0].priority));
        }
        let mut ranges: Vec<Keys> = classes.iter().filter_map(|class| class.keys).collect();
        sort_by_key(&mut ranges, |keys| keys.start);
        if let Some(pair) = ranges.windows(2).find(|pair| pair[0].end > pair[1].start) {
            return Err(format!("the keys {} and {} overlap", pair[0], pair[1]));
        }
        if !classes.is_empty() && ranges.len() + 1 != classes.len() {
            return Err(
                "exactly one class of data must leave out `keys`, so that it has all other keys".to_owned()
            );
        }
        Ok(Data(std::array::from_fn(|index| classes.get(index).copied())))
    }
}

impl From<Data> for Vec<Class> {
    fn from(data: Data) -> Vec<Class> {
        data.iter().copied().collect()
    }
}

/// A range of keys, without its end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub(crate) struct Keys {
    start: u64,
    end: u64,
}

impl Keys {
    pub(crate) const ALL: Keys = Keys { start: 0, end: u64::MAX };

    pub(crate) const fn contains(self, key: u64) -> bool {
        self.start <= key && key < self.end
    }
}

impl FromStr for Keys {
    type Err = String;

    fn from_str(text: &str) -> Result<Keys, String> {
        let number = |text: &str| text.trim().parse::<u64>().ok();
        let range = match text.split_once("..") {
            _ if text == "all" => return Ok(Keys::ALL),
            Some((start, end)) => number(start).zip(number(end)),
            None => number(text).map(|key| (key, key.saturating_add(1))),
        };
        let keys = range.filter(|(start, end)| start < end).map(|(start, end)| Keys { start, end });
        keys.ok_or_else(|| {
            format!("`{text}` names no keys; write `all`, a key, or a range without its end such as `0..4`")
        })
    }
}

impl fmt::Display for Keys {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}..{}", self.start, self.end)
    }
}

/// A number of bytes that is not zero.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
struct Size(u64);

impl FromStr for Size {
    type Err = String;

    /// A small `b` would be read as bytes, although it often means bits.
    fn from_str(text: &str) -> Result<Size, String> {
        let size =
            text.trim().parse::<ByteSize>().ok().filter(|size| size.0 > 0 && text.trim().ends_with('B'));
        size.map(|size| Size(size.0))
            .ok_or_else(|| format!("`{text}` is not a size in bytes such as `500GB` or `2TiB`"))
    }
}

impl fmt::Display for Size {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}B", self.0)
    }
}

/// Bytes per second.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub(crate) struct Rate(Size);

impl Rate {
    pub(super) fn time_for(self, bytes: u128) -> Duration {
        Duration::from_nanos(u64::try_from(bytes * 1_000_000_000 / u128::from(self.0.0)).unwrap_or(u64::MAX))
    }
}

impl FromStr for Rate {
    type Err = String;

    fn from_str(text: &str) -> Result<Rate, String> {
        let size = text.trim().strip_suffix("/s").and_then(|size| size.parse().ok());
        size.map(Rate).ok_or_else(|| format!("`{text}` is not a rate in bytes per second such as `200MB/s`"))
    }
}

impl fmt::Display for Rate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/s", self.0)
    }
}

macro_rules! written_as_text {
    ($($Type:ty),*) => {$(
        impl TryFrom<String> for $Type {
            type Error = String;

            fn try_from(text: String) -> Result<$Type, String> {
                text.parse()
            }
        }

        impl From<$Type> for String {
            fn from(value: $Type) -> String {
                value.to_string()
            }
        }
    )*};
}

written_as_text!(Keys, Size, Rate);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_restore_needs_only_the_classes_of_its_keys_in_the_order_of_priorities() {
        let class = |priority, keys: &str, size: &str| Class {
            priority,
            keys: keys.parse().ok(),
            size: size.parse().unwrap(),
            rto: None,
        };
        let data =
            Data::try_from(vec![class(5, "", "1TB"), class(9, "4..6", "1KiB"), class(1, "2..4", "1.5 GB")])
                .unwrap();
        assert_eq!([0, 2, 3, 4, 6].map(|key| data.class_of(key)), [1, 0, 0, 2, 1]);
        let size = |keys: &str, classes| data.size_of(keys.parse().unwrap(), classes);
        assert_eq!(
            [size("all", 1), size("3..6", 3), size("5..7", 3)],
            [1_500_000_000, 1_500_001_024, 1_000_000_001_024]
        );
        assert_eq!("250MB/s".parse::<Rate>().unwrap().time_for(size("2", 3)), Duration::from_secs(6));
        assert!(["1Gb/s", "0MB/s", "200MB", "200/s"].iter().all(|rate| rate.parse::<Rate>().is_err()));
    }
}
