//! Regular expressions for log lines and answers.

use std::error::Error;
use std::fmt;

use regex_automata::Input;
use regex_automata::dfa::{Automaton, StartKind, dense};
use regex_automata::nfa::thompson;
use regex_automata::util::syntax;
use stormglass_plan::problem::Problem;

/// The largest automaton, in bytes.
const SIZE_MAX: usize = 1 << 20;

/// A regular expression that matches anywhere in a text. Its classes, such as `\d`, contain only ASCII.
pub struct Pattern {
    text: String,
    automaton: dense::DFA<Vec<u32>>,
}

impl Pattern {
    /// Compiles the pattern that a scenario has at `path`.
    pub fn new(text: &str, path: &str) -> Result<Pattern, Problem> {
        let limits =
            dense::Config::new().dfa_size_limit(Some(SIZE_MAX)).determinize_size_limit(Some(SIZE_MAX));
        let built = dense::Builder::new()
            .configure(limits.start_kind(StartKind::Unanchored))
            .syntax(syntax::Config::new().unicode(false).utf8(false))
            .thompson(thompson::Config::new().utf8(false).nfa_size_limit(Some(SIZE_MAX)))
            .build(text);
        let automaton = built.map_err(|error| {
            let causes = std::iter::successors(Some(&error as &dyn Error), |&error| error.source());
            let cause = causes.last().map(ToString::to_string).unwrap_or_default();
            let reason = cause.lines().last().unwrap_or_default().trim_start_matches("error: ");
            Problem::new(path, format!("this is not a usable regular expression: {reason}"))
                .help("a character such as `(`, `[` or `+` stands for itself after a backslash: '\\+'")
        })?;
        Ok(Pattern { text: text.to_owned(), automaton })
    }

    /// Compiles the list of patterns at `path`.
    pub fn all(texts: &[String], path: &str) -> Result<Vec<Pattern>, Problem> {
        texts
            .iter()
            .enumerate()
            .map(|(index, text)| Pattern::new(text, &format!("{path}[{index}]")))
            .collect()
    }

    pub fn matches(&self, text: impl AsRef<[u8]>) -> bool {
        matches!(self.automaton.try_search_fwd(&Input::new(text.as_ref()).earliest(true)), Ok(Some(_)))
    }
}

impl fmt::Display for Pattern {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pattern_matches_anywhere_in_a_line() {
        let matches = |pattern, line: &str| Pattern::new(pattern, "").unwrap().matches(line);
        assert!(matches(r"(?i)\bleader at term \d+$", "n1 became LEADER at term 12"));
        assert!(matches("größe", "die größe"));
        assert!(!matches("^leader", "no leader"));
    }

    #[test]
    fn the_error_of_a_pattern_says_what_is_wrong() {
        let problem = Pattern::new("+switch-master", "ready").err().unwrap();
        assert_eq!(problem.path, "ready");
        assert!(problem.message.ends_with(": repetition operator missing expression"), "{problem}");
    }
}
