//! No text makes the readers of variables and commands panic, and each reads back what was quoted for it.
//!
//! `STORMGLASS_FUZZ_SEEDS=1000000` tries more texts.

use std::borrow::Cow;
use std::collections::BTreeSet;

use stormglass_files::variables::dotenv::{Definitions, decoded};
use stormglass_files::variables::expansion::Expansion;
use stormglass_files::variables::{Budget, words};

use crate::dice::{Dice, seeds};

const PIECES: &[&str] = &[
    "A",
    "B",
    "LONG",
    "a",
    "n",
    "t",
    "0",
    "1",
    "7",
    "9",
    "_",
    "é",
    "\u{10ffff}",
    "\u{a0}",
    "\u{85}",
    "\u{feff}",
    "\0",
    " ",
    "\t",
    "\n",
    "\r",
    "\r\n",
    "$",
    "$$",
    "${",
    "${A",
    "${A:-",
    "${B:+",
    "${LONG}",
    "{",
    "}",
    ":",
    "-",
    "+",
    "?",
    "=",
    "A=",
    "\nB=",
    "export ",
    "#",
    " #",
    "'",
    "\"",
    "`",
    "\\",
    "\\0",
    "(",
    ")",
    "$(",
    ";",
    "&",
    "|",
    "<",
    ">",
    "[",
    "]",
];
const ROOM: usize = 100_000;

/// Calls `test` with random texts. Each has only some of the pieces, so that these repeat and nest.
fn each_text(test: impl Fn(&str, &mut Dice)) {
    for seed in seeds("STORMGLASS_FUZZ_SEEDS", 0..2000) {
        let mut dice = Dice::new(seed);
        let (pieces, most) =
            (dice.some(2..20, |dice| dice.pick(PIECES)), dice.pick(&[6, 6, 20, 20, 60, 300]));
        test(&dice.text(0..most, &pieces), &mut dice);
    }
}

fn outer(name: &str) -> Option<&'static str> {
    const LONG: &str = match str::from_utf8(&[b'x'; 5000]) {
        Ok(text) => text,
        Err(_) => unreachable!(),
    };
    [("A", "a $B"), ("LONG", LONG), ("a", "")].into_iter().find(|it| it.0 == name).map(|it| it.1)
}

#[test]
fn dotenv() {
    let read = |bytes: &[u8], is_raw| {
        let mut all = Definitions::default();
        all.read(&decoded(".env", bytes), is_raw, &outer, &Budget::of(ROOM)).map(|()| all.values)
    };
    each_text(|text, dice| {
        let mut bytes = (dice.pick(&["", "B=", "B=\"", "B='"]).to_owned() + text).into_bytes();
        if dice.one_in(4) {
            bytes.insert(dice.below(bytes.len() + 1), dice.below(256) as u8);
        }
        match read(&bytes, dice.one_in(4)) {
            Ok(values) => assert!(values.values().all(|value| value.len() <= 2 * ROOM), "{text:?}"),
            Err(error) => assert!(error.to_string().contains(".env:"), "{text:?}"),
        }
        let quoted = text.replace('\\', "\\\\").replace('"', "\\\"").replace('$', "\\$");
        assert_eq!(read(format!("V=\"{quoted}\"").as_bytes(), false).unwrap()["V"], text);
    });
}

#[test]
fn interpolation() {
    let expand = |text: &str| {
        let lookup = &|name: &str| outer(name).map(Cow::from);
        Expansion { lookup, unset: &mut BTreeSet::new(), budget: &Budget::of(ROOM) }.text(text, 0)
    };
    each_text(|text, _| {
        assert!(expand(text).unwrap_or_default().len() <= text.len() + ROOM, "{text:?}");
        assert_eq!(expand(&text.replace('$', "$$")).unwrap(), text);
    });
}

#[test]
fn command_words() {
    each_text(|text, dice| {
        let Some((words, _)) = words::split(text) else { return };
        assert!(words.concat().len() <= text.len(), "{text:?}");
        let quoted = words.iter().map(|word| match dice.one_in(2) {
            true => format!("'{}' ", word.replace('\'', "'\\''")),
            false => format!("\"{}\" ", word.replace('\\', "\\\\").replace('"', "\\\"").replace('\n', "\\n")),
        });
        assert_eq!(words::split(&quoted.collect::<String>()), Some((words, false)), "{text:?}");
    });
}
