//! The command lines that reports print.

/// The variable with the arguments of a command that a test executes instead of its seeds.
#[doc(hidden)]
pub const TEST_ARGUMENTS: &str = "STORMGLASS_ARGS";

/// Quotes a word for a shell, if necessary.
#[must_use]
pub fn quoted(word: &str) -> String {
    shlex::try_quote(word).map_or_else(|_| word.to_owned(), std::borrow::Cow::into_owned)
}

/// Adds options, which begin with a space, to a printed command line. For a test, they go inside `STORMGLASS_ARGS`.
#[must_use]
pub fn extended(line: &str, options: &str) -> String {
    let in_variable = || {
        let (words, test) =
            line.strip_prefix(TEST_ARGUMENTS)?.strip_prefix('=')?.rsplit_once(" cargo test")?;
        let words = shlex::split(words)?.concat() + options;
        Some(format!("{TEST_ARGUMENTS}={} cargo test{test}", quoted(&words)))
    };
    in_variable().unwrap_or_else(|| format!("{line}{options}"))
}
