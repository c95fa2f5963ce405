//! The files and folders that a scenario gives to its programs.

use std::fs;
use std::path::{Component, Path, PathBuf};

use stormglass_files::programs::{File, TextOr};
use stormglass_plan::problem::{Part, Problem};

use super::template::{Scope, Template};
use crate::system::software::lookup::is_executable;

/// The folder in which programs start.
pub(super) const HOME: &str = "/data";
/// The folders whose files are written to the disk of a node.
const ON_DISK: [&str; 2] = [HOME, "/var"];
/// A larger real file is not copied before a program changes it.
const LARGEST_COPY: u64 = 16 << 20;

/// A file of the scenario.
pub(crate) struct GivenFile {
    pub(crate) path: String,
    pub(crate) permissions: u32,
    /// The real file as the scenario names it, and its whole path.
    pub(crate) from: Option<(String, PathBuf)>,
    pub(crate) content: Content,
}

pub(crate) enum Content {
    Bytes(Vec<u8>),
    Text(Template),
    /// Programs see the real file or folder.
    Shown,
}

/// A file as one host gets it.
#[derive(Debug)]
pub(crate) struct HostFile {
    pub(crate) path: String,
    pub(crate) bytes: Vec<u8>,
    pub(crate) permissions: u32,
}

impl GivenFile {
    /// Reads the entry `name` of `files`, which the scenario has at `at`.
    pub(crate) fn new(
        name: &str,
        file: &TextOr<File>,
        scope: &Scope<'_>,
        at: &str,
    ) -> Result<GivenFile, Problem> {
        let path =
            absolute(name).ok_or_else(|| wrong_path(at, format!("`{name}` is not the path of a file")))?;
        if Template::new(name, scope, at)?.as_literal() != Some(name) {
            return Err(wrong_path(at, "the path of a file cannot have placeholders".to_owned()));
        }
        let (from, text, placeholders, mode) = match file {
            TextOr::Text(text) => (None, Some(text), None, None),
            TextOr::Table(file) => (file.from.as_ref(), file.text.as_ref(), file.placeholders, file.mode),
        };
        if mode.is_some_and(|mode| mode > 0o777 || mode & 0o400 == 0 || [400, 440, 444, 500].contains(&mode))
        {
            let problem = Problem::new(
                format!("{at}.mode"),
                "this number lacks `0o` before it, or does not let the owner read the file",
            );
            return Err(problem.expected("an octal number such as 0o600"));
        }
        let (bytes, from) = match (from, text) {
            (None, Some(text)) => (text.clone().into_bytes(), None),
            (Some(from), None) => {
                let unreadable =
                    |error| Problem::new(format!("{at}.from"), format!("`{from}` cannot be read: {error}"));
                let real = fs::canonicalize(from).map_err(unreadable)?;
                if real.is_dir() || real.metadata().map_err(unreadable)?.len() > LARGEST_COPY {
                    if let Some(key) = placeholders.map(|_| "placeholders").or(mode.map(|_| "mode")) {
                        let what = if real.is_dir() { "a folder" } else { "a file of more than 16 MiB" };
                        return Err(Problem::new(format!("{at}.{key}"), format!("{what} is shown as it is"))
                            .help("remove it"));
                    }
                    let permissions = if is_executable(&real) { 0o755 } else { 0o644 };
                    return Ok(GivenFile {
                        path,
                        permissions,
                        from: Some((from.clone(), real)),
                        content: Content::Shown,
                    });
                }
                (fs::read(&real).map_err(unreadable)?, Some((from.clone(), real)))
            }
            _ => return Err(Problem::new(at, "a file needs either `from` or `text`")),
        };
        let is_program =
            bytes.starts_with(b"#!") || from.as_ref().is_some_and(|(_, real)| is_executable(real));
        let content = match placeholders.unwrap_or(from.is_none()) {
            false => Content::Bytes(bytes),
            true => {
                let not_text = |_| Problem::new(at, "the file is not UTF-8, so it cannot have placeholders");
                Content::Text(Template::new(str::from_utf8(&bytes).map_err(not_text)?, scope, at)?)
            }
        };
        Ok(GivenFile {
            path,
            permissions: mode.unwrap_or(if is_program { 0o755 } else { 0o644 }),
            from,
            content,
        })
    }
}

pub(super) fn wrong_path(at: &str, message: String) -> Problem {
    Problem { part: Part::Key, ..Problem::new(at, message) }
}

pub(crate) fn is_on_disk(path: &str) -> bool {
    ON_DISK.iter().any(|folder| Path::new(path).starts_with(folder))
}

/// The absolute path of a file; `None` if it has `..` or no name.
pub(crate) fn absolute(name: &str) -> Option<String> {
    let path: PathBuf = Path::new(HOME).join(name).components().collect();
    let is_plain = path.components().all(|part| part != Component::ParentDir) && !name.contains('\0');
    let has_name = !name.ends_with('/') && Path::new(name).file_name().is_some();
    (is_plain && has_name).then(|| path.display().to_string())
}
