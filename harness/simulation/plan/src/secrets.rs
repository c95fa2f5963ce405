//! Masks secrets in text for people.
//!
//! The list of secrets belongs to the process, because all its output must pass it, whichever scenario has named them. It is filled when
//! the settings of real programs are read, and nothing is masked before that. No check reads masked text.

mod checksums;
mod credentials;
mod documents;
mod index;
mod occurrences;

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::sync::{OnceLock, PoisonError, RwLock};

pub(crate) use checksums::without_secret;
pub use checksums::{checksum, is_checksum, stands_for};
use credentials::credentials_in;
use index::Index;

/// What stands in the place of a secret.
pub const MASK: &str = "***";

static KNOWN: RwLock<Option<Secrets>> = RwLock::new(None);

#[derive(Default)]
struct Secrets {
    values: BTreeSet<String>,
    /// The names that reports need, such as those of services.
    public: BTreeSet<String>,
    index: OnceLock<Index>,
}

/// Masks these texts from now on, and all credentials. A text of fewer than four bytes is never found.
pub fn add(values: impl IntoIterator<Item = String>) {
    change(|known| known.values.extend(values));
}

/// Keeps this name readable even if a password is equal to it.
pub fn add_public(name: &str) {
    change(|known| _ = known.public.insert(name.to_owned()));
}

fn change(change: impl FnOnce(&mut Secrets)) {
    let mut known = KNOWN.write().unwrap_or_else(PoisonError::into_inner);
    let known = known.get_or_insert_default();
    let before = known.values.len() + known.public.len();
    change(known);
    if known.values.len() + known.public.len() > before {
        known.index.take();
    }
}

/// Whether a text has a secret.
#[must_use]
pub fn has_secret(text: &str) -> bool {
    masked(text) != text
}

/// A plain text without its secrets.
#[must_use]
pub fn masked(text: &str) -> Cow<'_, str> {
    let known = KNOWN.read().unwrap_or_else(PoisonError::into_inner);
    known.as_ref().map_or(text.into(), |known| known.masked(text).into())
}

/// The same for a text that may be JSON, XML, HTML or annotations for GitHub. Its structure stays whole.
#[must_use]
pub fn masked_document(text: &str) -> Cow<'_, str> {
    let known = KNOWN.read().unwrap_or_else(PoisonError::into_inner);
    known.as_ref().map_or(text.into(), |known| documents::map_texts(text, &|it| known.masked(it)).into())
}

impl Secrets {
    fn masked(&self, text: &str) -> String {
        let mut ranges = credentials_in(text);
        let index =
            self.index.get_or_init(|| Index::new(self.values.difference(&self.public).cloned().collect()));
        ranges.extend(occurrences::of(index, text));
        ranges.sort_unstable_by_key(|range| range.start);
        let (mut masked, mut end) = (String::new(), 0);
        for range in ranges {
            if range.start >= end {
                masked.extend([&text[end..range.start], MASK]);
            }
            end = end.max(range.end);
        }
        masked + &text[end..]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(secret: &str, cases: &[(&str, &str)]) {
        let known = Secrets { values: [secret.to_owned()].into(), ..Secrets::default() };
        for (text, expected) in cases {
            assert_eq!(documents::map_texts(text, &|it| known.masked(it)), *expected);
            assert_eq!(documents::map_texts(expected, &|it| known.masked(it)), *expected);
        }
    }

    #[test]
    fn a_secret_is_found_when_it_is_escaped_or_cut_short() {
        check(
            "open \"sésame\"/42",
            &[
                ("xopen \"sésame\"/42y", "x***y"),
                ("/open+%22s%C3%A9same%22%2f42 z", "/*** z"),
                (r#"'open \\\"s\u00e9same\\\"\/42'"#, "'***'"),
                (r#"b'open "s\xc3\xa9same"/42'"#, "b'***'"),
                ("\"open \"s··sa…\"", "\"***…\""),
                ("a open \"…ame\"/42 b", "a ***…*** b"),
                ("open the door", "open the door"),
            ],
        );
    }

    #[test]
    fn a_secret_is_found_when_its_first_characters_are_escaped() {
        check("<é a\\1", &[("&lt;%C3%A9+a%5C1", "***"), (r"\u003c\u00e9 a\\1", "***"), (r"<é a\1", "***")]);
    }

    #[test]
    fn a_number_is_not_found_inside_of_another_one() {
        check("80000000", &[("80000000 800000000000002", "*** 800000000000002")]);
    }

    #[test]
    fn a_checksum_stands_only_for_its_text() {
        assert!(stands_for(&checksum("a"), "a") && stands_for("a", "a") && !stands_for(&checksum("a"), "b"));
    }

    #[test]
    fn documents_keep_their_structure() {
        check(
            "123456",
            &[
                (
                    r#"{"at":123456,"a 123456":"\n123456 91234567"}"#,
                    r#"{"at":123456,"a ***":"\n*** 91234567"}"#,
                ),
                ("::error a::b%0A123456%0Apassword=x%0Ac", "::error a::b%0A***%0Apassword=***%0Ac"),
                (
                    r#"<?xml?><a n="123456" message="123456">&quot;123456&lt;</a><script>f(123456)</script>"#,
                    r#"<?xml?><a n="123456" message="***">&#34;***&#60;</a><script>f(123456)</script>"#,
                ),
                (
                    r#"<!doctype html><script type="application/json">["\u003c123456"]</script>"#,
                    r#"<!doctype html><script type="application/json">["\u003c***"]</script>"#,
                ),
            ],
        );
    }

    #[test]
    fn credentials_are_masked_without_being_known() {
        let ordinary = "key=1 token=7 passed=3 bypass=1 http://db:80/a@b password: wrong PASSWORD_FILE=/a";
        check(
            "unused",
            &[
                ("postgres://postgres:p@ss@db/x", "postgres://postgres:***@db/x"),
                ("\"redis://:abc…\" http://db:80…", "\"redis://:***…\" http://db:80…"),
                ("GET /?key=1&token=ab&api_key=c HTTP/1.1", "GET /?key=1&token=***&api_key=*** HTTP/1.1"),
                (r"a\r\nAuthorization: Basic YTpi\r\nb", r"a\r\nAuthorization: ***\r\nb"),
                (r#"CONNECT {"user":"a","pass": "b c"}"#, r#"CONNECT {"user":"a","pass": "***"}"#),
                ("host=db password=abc user=a", "host=db password=*** user=a"),
                ("ALTER USER a PASSWORD 'b c';", "ALTER USER a PASSWORD '***';"),
                (r#"write("*2\r\n$4\r\nAUTH\r\n$1\r\nx\r\n")"#, r#"write("*2\r\n$4\r\nAUTH\r\n***")"#),
                (ordinary, ordinary),
            ],
        );
    }
}
