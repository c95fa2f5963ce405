//! What the settings of a scenario make public, and what a plan remembers about the value of a variable.

use std::collections::BTreeSet;

use stormglass_core::random::mix;
use toml::{Table, Value};

use super::public::{Public, SHORTEST};
use super::reference::{Reference, is_reference};
use crate::program_tables::TABLES;

/// A declared secret of fewer digits would match times and counts.
const FEWEST_DIGITS: usize = 6;

/// The words of all settings as they are written, without the values of variables. The settings in `resolved` have their values already.
pub(super) fn written_words(params: &Table, resolved: &[(Vec<String>, Reference)]) -> Public {
    let (mut public, skipped) =
        (Public::default(), BTreeSet::from_iter(resolved.iter().map(|(path, _)| path)));
    resolved.iter().for_each(|(_, reference)| public.add(&reference.interpolate));
    let mut open =
        Vec::from_iter(TABLES.iter().filter_map(|&key| Some((vec![key.to_owned()], params.get(key)?))));
    while let Some((path, value)) = open.pop() {
        public.add(&path[path.len() - 1]);
        let below = |key: String| [&path[..], &[key]].concat();
        match value {
            _ if skipped.contains(&path) => {}
            _ if is_reference(value) => public.add(value["interpolate"].as_str().unwrap_or_default()),
            Value::String(text) => public.add(text),
            Value::Array(items) => {
                open.extend(items.iter().enumerate().map(|(index, it)| (below(index.to_string()), it)));
            }
            Value::Table(table) => open.extend(table.iter().map(|(key, it)| (below(key.clone()), it))),
            _ => {}
        }
    }
    public
}

/// The texts to mask for an entry of `secrets`. It is masked even if it is a short word or a number.
pub(super) fn secrets_of_declared(value: &str, public: &Public) -> Vec<String> {
    let (secrets, value) = (public.secrets_in(value), value.trim());
    let shortest = if value.bytes().all(|it| it.is_ascii_digit()) { FEWEST_DIGITS } else { SHORTEST };
    match secrets.is_empty() && value.len() >= shortest && !public.is_known(value) {
        true => value.lines().map(str::to_owned).collect(),
        false => secrets,
    }
}

/// One byte, which cannot tell the value.
pub(super) fn checksum(value: &str) -> String {
    format!("{:02x}", value.bytes().fold(0, |hash, byte| mix(hash, byte.into())) >> 56)
}

/// Whether a masked value may be a switch such as `dual-write`. It keeps its checksum, so that a fleet or a hunt does not mix two variants.
pub(super) fn may_be_switch(value: &str) -> bool {
    value.bytes().all(|it| it.is_ascii_lowercase() || b"-_,".contains(&it))
}
