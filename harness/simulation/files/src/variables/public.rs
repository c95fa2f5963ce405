//! Decides what is public. All else in a value from outside the scenario is a secret.

use std::collections::BTreeSet;
use std::net::{IpAddr, SocketAddr};
use std::sync::LazyLock;

use stormglass_plan::kind::Kind;

/// A shorter text would match by chance.
pub(super) const SHORTEST: usize = 4;
/// A plain word, a number or a part of a value must have this length to be told from other text.
pub(super) const UNMISTAKABLE: usize = 8;
const UNITS: &str = ". % ns us ms s m min h d b k kb ki kib mb mi mib g gb gi gib";

/// The words of settings, logs and reports. Masking one would protect nothing, and would damage other sentences.
static COMMON: LazyLock<BTreeSet<String>> = LazyLock::new(|| {
    let words = include_str!("public.txt").lines().filter(|it| !it.starts_with('#'));
    let faults = Kind::ALL.iter().map(ToString::to_string);
    words.flat_map(str::split_whitespace).map(str::to_owned).chain(faults).collect()
});

/// The words that a scenario or a Compose file contains.
#[derive(Clone, Default)]
pub(super) struct Public(BTreeSet<String>);

impl Public {
    pub(super) fn add(&mut self, text: &str) {
        for word in words(text) {
            self.0.extend(word.split(['-', '_', '.']).chain([word]).map(str::to_owned));
        }
    }

    /// Whether a reader knows this word without the input that has it.
    pub(super) fn is_known(&self, word: &str) -> bool {
        self.0.contains(word) || COMMON.contains(&word.to_ascii_lowercase())
    }

    /// The texts to mask for a value. A program may print all of it, or a part that it has parsed.
    pub(super) fn secrets_in(&self, value: &str) -> Vec<String> {
        let mut secrets = Vec::new();
        // Logs have single lines.
        for line in value.lines().map(str::trim).filter(|line| !self.is_public(line)) {
            match is_address(line) {
                true => self.add_of_address(line, &mut secrets),
                false => self.add_of_text(line, &mut secrets),
            }
        }
        secrets
    }

    fn is_public(&self, text: &str) -> bool {
        text.len() < SHORTEST || is_short_word(text) || is_quantity(text) || self.is_known(text)
    }

    /// Each field of an address is a value of its own, so that its host and its port stay readable.
    fn add_of_address(&self, address: &str, secrets: &mut Vec<String>) {
        let password =
            address.split_once("://").and_then(|(_, rest)| rest.rsplit_once('@')?.0.split_once(':'));
        let fields = address.split(['/', ':', '@', '?', '&', '=', '#', ',', ';']);
        for field in fields.chain(password.map(|(_, password)| password)).filter(|it| !self.is_public(it)) {
            secrets.extend([field.to_owned(), percent_decoded(field)]);
        }
    }

    fn add_of_text(&self, text: &str, secrets: &mut Vec<String>) {
        let is_known = |word: &str| self.is_known(word);
        if words(text).all(is_known) && text.chars().all(|it| is_of_word(it) || " ,/".contains(it)) {
            return;
        }
        // The beginning of a secret is masked also without its end, so a known first word must not be a part of it.
        let rest =
            text.split_once([' ', '=']).filter(|(first, rest)| is_known(first) && rest.len() >= UNMISTAKABLE);
        secrets.push(rest.map_or(text, |(_, rest)| rest).trim().to_owned());
        for field in text.split([' ', ';', ',']).map(|it| it.trim_matches(['"', '\''])) {
            let value = field.split_once('=').map(|(_, value)| value.trim_matches(['"', '\'']));
            let value = value.filter(|it| !it.trim_matches('=').is_empty());
            let part = value.unwrap_or(field);
            if is_address(part) {
                self.add_of_address(part, secrets);
                continue;
            }
            let long =
                part.split(['/', ':', '&', '"', '\'']).chain([part]).filter(|it| it.len() >= UNMISTAKABLE);
            secrets.extend(long.chain(value).filter(|it| !self.is_public(it)).map(str::to_owned));
        }
    }
}

fn is_of_word(letter: char) -> bool {
    letter.is_alphanumeric() || "-_.".contains(letter)
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|it| !is_of_word(it)).map(|it| it.trim_matches(['-', '.'])).filter(|it| !it.is_empty())
}

/// `debug`, `INFO` or `Leader`.
fn is_short_word(text: &str) -> bool {
    let mut rest = text.bytes().skip(1);
    text.len() < UNMISTAKABLE
        && text.starts_with(|first: char| first.is_ascii_alphabetic())
        && (rest.clone().all(|it| it.is_ascii_lowercase()) || rest.all(|it| it.is_ascii_uppercase()))
}

/// `8080`, `1h30m`, `512MB`, `v1.2.3` or an IP address.
fn is_quantity(text: &str) -> bool {
    let number = text.strip_prefix(['v', '-']).unwrap_or(text);
    let is_unit = |it: &str| it.is_empty() || UNITS.split(' ').any(|unit| unit.eq_ignore_ascii_case(it));
    let is_number = number.starts_with(|first: char| first.is_ascii_digit())
        && number.bytes().filter(u8::is_ascii_digit).count() < UNMISTAKABLE
        && number.split(|it: char| it.is_ascii_digit()).all(is_unit);
    is_number || text.parse::<IpAddr>().is_ok() || text.parse::<SocketAddr>().is_ok()
}

/// A URL, a path, or hosts with their ports.
fn is_address(text: &str) -> bool {
    let has_port = |it: &str| {
        it.split_once(':')
            .is_some_and(|(host, port)| host.chars().all(is_of_word) && port.parse::<u16>().is_ok())
    };
    let is_path = ["/", "./"].iter().any(|it| text.starts_with(it))
        && text.chars().all(|it| is_of_word(it) || it == '/');
    let is_url =
        text.split_once("://").is_some_and(|(scheme, _)| !scheme.contains('=')) && !text.contains([' ', '"']);
    is_url || is_path || text.split(',').all(has_port)
}

fn percent_decoded(text: &str) -> String {
    let mut parts = text.split('%');
    let mut bytes = Vec::from(parts.next().unwrap_or_default());
    for part in parts {
        match part
            .split_at_checked(2)
            .and_then(|(code, rest)| Some((u8::from_str_radix(code, 16).ok()?, rest)))
        {
            Some((byte, rest)) => bytes.extend([byte].into_iter().chain(rest.bytes())),
            None => bytes.extend("%".bytes().chain(part.bytes())),
        }
    }
    String::from_utf8_lossy(&bytes).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn secrets(value: &str) -> Vec<String> {
        let mut public = Public::default();
        public.add("order-service postgres:16-alpine ${MODE:-dual-write}");
        Vec::from_iter(BTreeSet::from_iter(public.secrets_in(value)))
    }

    #[test]
    fn ordinary_settings_are_public() {
        let values = "8080 300000 1h30m 512MB v1.2.3 0.0.0.0:80 192.168.100.200 true INFO Production x1 graceful-restart \
                      order-service 16-alpine dual-write http://order-service:8080/api/health kafka:9092,b:9092 /var/lib/postgresql";
        for value in values.split(' ') {
            assert_eq!(secrets(value), [""; 0], "{value}");
        }
    }

    #[test]
    fn any_other_value_is_a_secret() {
        for value in [
            "hunter2",
            "horsebattery",
            "my-secret-token",
            "12345678",
            "a1b2",
            "p@s/w",
            "!$%&?",
            "ab cd ef",
            "admin!",
        ] {
            assert_eq!(secrets(value), [value]);
        }
    }

    #[test]
    fn the_parts_of_a_compound_value_are_secrets() {
        assert_eq!(secrets("postgres://app:p%40ss@order-service/shop?sig=a1b2"), ["a1b2", "p%40ss", "p@ss"]);
        assert_eq!(secrets("redis://:a/b@c@db"), ["a/b@c"]);
        assert_eq!(secrets("Server=db;Pwd=x9y8"), ["db;Pwd=x9y8", "x9y8"]);
        assert_eq!(secrets("bob/correctstaple"), ["bob/correctstaple", "correctstaple"]);
        assert_eq!(secrets("line1\n  line2"), ["line1", "line2"]);
    }
}
