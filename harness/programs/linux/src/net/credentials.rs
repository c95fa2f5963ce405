//! Leaves passwords out of the text of packets. Those in URLs and headers are masked later, like those in any other text.

use std::borrow::Cow;

const MASK: &[u8] = b"***";
/// The commands of Redis that can have a password, each with the words after which it comes.
const COMMANDS: [(&str, &[&str]); 6] = [
    ("auth", &["auth"]),
    ("hello", &["auth"]),
    ("migrate", &["auth", "auth2"]),
    ("config", &["requirepass", "masterauth", "primaryauth", "tls-key-file-pass"]),
    ("sentinel", &["auth-pass", "sentinel-pass"]),
    ("acl", &["setuser"]),
];
/// Credentials follow these bytes: in SASL, in AMQP, in the `CONNECT` of MQTT, and in Redis if a packet begins inside of a command.
const OPENINGS: [&[u8]; 6] =
    [b"PLAIN\0", b"\0\x04MQTT", b"\0\x06MQIsdp", b"\nAUTH\r\n", b"\nauth\r\n", b"\nAUTH "];

/// Ends a command of Redis where its credentials begin. Returns whether it had any.
pub(super) fn mask_command(words: &mut Vec<&[u8]>) -> bool {
    let is = |word: &[u8], name: &str| word.eq_ignore_ascii_case(name.as_bytes());
    let command = COMMANDS.iter().find(|(name, _)| words.first().is_some_and(|first| is(first, name)));
    let last =
        command.and_then(|(_, keys)| words.iter().position(|word| keys.iter().any(|key| is(word, key))));
    let Some(last) = last.filter(|last| last + 1 < words.len()) else { return false };
    words.truncate(last + 1);
    words.push(MASK);
    true
}

/// The bytes of a packet up to its credentials. Only the first `shown` bytes are searched.
pub(super) fn masked(bytes: &[u8], shown: usize) -> Cow<'_, [u8]> {
    let start = &bytes[..bytes.len().min(shown)];
    let mut words = Vec::from_iter(start.split(u8::is_ascii_whitespace));
    if mask_command(&mut words) {
        return words.join(&b' ').into();
    }
    let after =
        |opening: &&[u8]| Some(start.windows(opening.len()).position(|it| it == *opening)? + opening.len());
    let harmless = match *start {
        // PostgreSQL sends passwords, their hashes and the steps of SCRAM in messages of this type.
        [b'p', 0, 0, _, _, _, ..] => Some(5),
        _ => OPENINGS.iter().filter_map(after).min(),
    };
    harmless.map_or(bytes.into(), |len| [&bytes[..len], MASK].concat().into())
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_packet_ends_where_its_credentials_begin() {
        for (bytes, shown) in [
            ("auth app word\r\n", "auth ***"),
            ("p\0\0\0\x09word\0", "p\0\0\0\x09***"),
            ("\x05PLAIN\0\0\0\x09\0app\0word", "\x05PLAIN\0***"),
            ("GET auth\r\n", "GET auth\r\n"),
        ] {
            assert_eq!(super::masked(bytes.as_bytes(), 48), shown.as_bytes());
        }
    }
}
