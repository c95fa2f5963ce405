//! What a file stores in the place of a text of a program that it only has to recognise.

use serde::{Serialize, Serializer};
use stormglass_core::random::mix;

use super::has_secret;
use crate::requests::{can_be_name, is_http};

const SIGN: char = '#';

/// `#1a2b3c4d`. Files store it, so it must never change.
#[must_use]
pub fn checksum(text: &str) -> String {
    format!("{SIGN}{:08x}", text.bytes().fold(0, |sum, byte| mix(sum, byte.into())) >> 32)
}

/// Whether a stored text has the form of a [`checksum`].
#[must_use]
pub fn is_checksum(stored: &str) -> bool {
    stored.strip_prefix(SIGN).is_some_and(|it| it.len() == 8 && it.bytes().all(|it| it.is_ascii_hexdigit()))
}

/// Whether a stored text is this text, or its checksum.
#[must_use]
pub fn stands_for(stored: &str, text: &str) -> bool {
    stored == text || is_checksum(stored) && stored == checksum(text)
}

/// Writes the name of a trigger, with checksums if it has a secret. A request has one for each part of its path, because it is matched by parts.
#[expect(clippy::ref_option, reason = "serde passes a reference to the field")]
pub(crate) fn without_secret<S: Serializer>(name: &Option<String>, serializer: S) -> Result<S::Ok, S::Error> {
    let hidden = name.as_deref().filter(|name| has_secret(name)).map(|name| {
        if !is_http(name) || !can_be_name(name) {
            return checksum(name);
        }
        let part =
            |(index, part): (usize, &str)| match index == 0 || ["", "*"].contains(&part) || is_checksum(part)
            {
                true => part.to_owned(),
                false => checksum(part),
            };
        Vec::from_iter(name.split('/').enumerate().map(part)).join("/")
    });
    hidden.as_ref().or(name.as_ref()).serialize(serializer)
}
