//! Writes files completely or not at all.
//!
//! The content goes to a temporary file in the same folder, which is synced and then renamed. If a step fails, for example because the
//! disk is full, the old file is unchanged.

use std::fmt::Write as _;
use std::fs::{self, File, Metadata};
use std::io::{self, BufWriter, Write};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};

use crate::exit::UsageError;
use crate::output::{Output, Treatment};

/// Replaces a file with the output of `content`. Creates missing folders.
///
/// # Errors
/// If the file cannot be written, or `content` fails. The old file is then unchanged.
pub fn replace(
    file: &Path,
    content: impl FnOnce(&mut dyn Write) -> Result<(), UsageError>,
) -> Result<(), UsageError> {
    let mut content = Some(content);
    replace_with(file, Treatment::MaskedAndEscaped, &mut |out| {
        content.take().map_or(Ok(()), |content| content(out))
    })
}

/// As [`replace`], for a format that is no text, so that nothing is escaped.
#[doc(hidden)]
pub fn replace_binary(file: &Path, content: Content<'_>) -> Result<(), UsageError> {
    replace_with(file, Treatment::Unchanged, content)
}

type Content<'c> = &'c mut dyn FnMut(&mut dyn Write) -> Result<(), UsageError>;

pub(crate) fn replace_with(
    file: &Path,
    treatment: Treatment,
    content: Content<'_>,
) -> Result<(), UsageError> {
    let failed = |error: io::Error| not_written(file, &error);
    // Replaces the target of a link, not the link.
    let target = &fs::canonicalize(file).unwrap_or_else(|_| file.to_owned());
    let old = fs::metadata(target).ok();
    match &old {
        Some(old) if old.is_dir() => {
            return Err(UsageError::new(format!("`{}` is a folder; specify a file in it", file.display())));
        }
        // A device or a pipe has no old content to protect, and must not be replaced.
        Some(old) if !old.is_file() => {
            return fill(
                file,
                &File::options().write(true).open(target).map_err(failed)?,
                treatment,
                content,
            );
        }
        Some(old) if old.permissions().readonly() => {
            return Err(UsageError::new(format!("`{}` is read-only; nothing was changed", file.display())));
        }
        _ => {}
    }
    let new = Temporary::beside(target, old.as_ref()).map_err(failed)?;
    fill(file, &new.file, treatment, content)?;
    new.file.sync_all().map_err(failed)?;
    fs::rename(&new.path, target).map_err(failed)?;
    sync_folder(target).map_err(failed)
}

/// As [`replace`], but without a sync, for a file that is replaced often and can be made again. Nothing is masked.
///
/// # Errors
/// If the file cannot be written, or is no ordinary file.
pub fn replace_quickly(file: &Path, text: &str) -> io::Result<()> {
    let old = file.symlink_metadata().ok();
    if old.as_ref().is_some_and(|old| !old.is_file() || old.permissions().readonly()) {
        return Err(io::ErrorKind::InvalidInput.into());
    }
    let mut new = Temporary::beside(file, old.as_ref())?;
    Output::with(&mut new.file, Treatment::Escaped).write_all(text.as_bytes())?;
    fs::rename(&new.path, file)
}

/// Creates a folder if it is missing, and verifies that it is writable. Call it before the work whose results go there.
///
/// # Errors
/// If the folder cannot be created or written to.
pub fn check_folder(folder: &Path) -> Result<(), UsageError> {
    if folder.is_file() {
        return Err(UsageError::new(format!("`{}` is a file; specify a folder", folder.display())));
    }
    Temporary::beside(&folder.join("probe"), None).map(drop).map_err(|error| {
        UsageError::new(format!("files cannot be written to the folder `{}`: {}", folder.display(), error))
    })
}

/// Writes a new file. Creates missing folders.
///
/// # Errors
/// [`io::ErrorKind::AlreadyExists`] if the file exists, or another error if it cannot be written.
pub fn create(file: &Path, text: &str) -> io::Result<()> {
    let mut new = Temporary::beside(file, None)?;
    new.file.write_all(text.as_bytes())?;
    new.file.sync_all()?;
    match fs::hard_link(&new.path, file) {
        // Some file systems have no links.
        Err(_) if file.symlink_metadata().is_err() => fs::rename(&new.path, file)?,
        linked => linked?,
    }
    sync_folder(file)
}

/// The error for a file that cannot be written.
pub fn not_written(file: &Path, error: &io::Error) -> UsageError {
    UsageError::new(format!("`{}` cannot be written: {}; nothing was changed", file.display(), error))
}

/// The name of a file has at most 255 bytes, and needs room for a seed and an extension.
const LONGEST_STEM: usize = 200;

/// The name of a scenario as part of a file name: `raft.storm` for `raft/storm`. Different names give different results, even on a
/// file system that ignores case.
pub fn stem(scenario: &str) -> String {
    let mut stem = String::with_capacity(scenario.len());
    for byte in scenario.bytes() {
        match byte {
            b'/' => stem.push('.'),
            b'a'..=b'z' | b'0'..=b'9' | b'-' | b'_' => stem.push(char::from(byte)),
            other => write!(stem, "~{other:02x}").expect("writing to a string cannot fail"),
        }
    }
    if stem.len() > LONGEST_STEM {
        let hash = scenario.bytes().fold(0, |hash, byte| stormglass_core::random::mix(hash, byte.into()));
        stem.replace_range(LONGEST_STEM - 16.., &format!("{hash:016x}"));
    }
    stem
}

fn fill(file: &Path, new: &File, treatment: Treatment, content: Content<'_>) -> Result<(), UsageError> {
    let mut out = Output::with(BufWriter::new(new), treatment);
    let written = content(&mut out).and_then(|()| out.flush().map_err(|error| not_written(file, &error)));
    // An error of the disk is reported with the name of the file.
    out.into_error().map_or(written, |error| Err(not_written(file, &error)))
}

/// A hidden file that is removed when this value is dropped. The crate `tempfile` would add a twentieth to the build of a small test.
struct Temporary {
    path: PathBuf,
    file: File,
}

impl Temporary {
    /// A new one in the folder of `file`, with the permissions of the old file.
    fn beside(file: &Path, old: Option<&Metadata>) -> io::Result<Temporary> {
        static COUNT: AtomicU64 = AtomicU64::new(0);
        let folder = file.parent().unwrap_or(Path::new(""));
        fs::create_dir_all(folder)?;
        loop {
            let path = folder.join(format!(
                ".stormglass-{}-{}",
                std::process::id(),
                COUNT.fetch_add(1, Ordering::Relaxed)
            ));
            let new = match File::create_new(&path) {
                Err(error) if error.kind() == io::ErrorKind::AlreadyExists => continue,
                file => Temporary { file: file?, path },
            };
            old.map_or(Ok(()), |old| new.file.set_permissions(old.permissions()))?;
            return Ok(new);
        }
    }
}

impl Drop for Temporary {
    fn drop(&mut self) {
        // It is missing if it was renamed.
        drop(fs::remove_file(&self.path));
    }
}

/// Syncs the folder of a file, so that a rename survives a power loss.
fn sync_folder(file: &Path) -> io::Result<()> {
    let folder = file.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
    match cfg!(unix) {
        true => File::open(folder)?.sync_all(),
        // Other platforms cannot open a folder.
        false => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn written(file: &Path, text: &str) -> Result<(), UsageError> {
        replace(file, |out| {
            out.write_all(text.as_bytes()).map_err(|error| UsageError::new(error.to_string()))
        })
    }

    #[test]
    fn a_file_is_replaced_completely_or_not_at_all() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("made/plan.toml");
        written(&file, "old").unwrap();
        let failed = replace(&file, |out| {
            out.write_all(&[b'x'; 100_000]).unwrap();
            assert_eq!(fs::read_to_string(&file).unwrap(), "old");
            Err(UsageError::new("the run has no events"))
        });
        assert_eq!(failed, Err(UsageError::new("the run has no events")));
        assert_eq!(fs::read_to_string(&file).unwrap(), "old");
        written(&file, "new").unwrap();
        assert_eq!(fs::read_to_string(&file).unwrap(), "new");
        assert_eq!(fs::read_dir(file.parent().unwrap()).unwrap().count(), 1);
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn a_disk_error_names_the_file() {
        let mistake = written(Path::new("/dev/full"), &"x".repeat(100_000)).unwrap_err().to_string();
        assert!(mistake.starts_with("`/dev/full` cannot be written: No space left on device"), "{mistake}");
    }

    /// Links and pipes still exist afterwards, and a read-only file is unchanged.
    #[cfg(unix)]
    #[test]
    fn only_ordinary_files_are_replaced() {
        use std::os::unix::fs::{PermissionsExt, symlink};
        let folder = tempfile::tempdir().unwrap();
        let [file, link, pipe] = ["file", "link", "pipe"].map(|name| folder.path().join(name));
        written(&file, "old").unwrap();
        symlink(&file, &link).unwrap();
        written(&link, "new").unwrap();
        assert!(link.is_symlink());
        assert_eq!(fs::read_to_string(&file).unwrap(), "new");

        assert!(std::process::Command::new("mkfifo").arg(&pipe).status().unwrap().success());
        let reader = std::thread::spawn({
            let pipe = pipe.clone();
            move || fs::read_to_string(pipe).unwrap()
        });
        written(&pipe, "through").unwrap();
        assert_eq!(reader.join().unwrap(), "through");
        assert!(!fs::metadata(&pipe).unwrap().is_file());

        fs::set_permissions(&file, fs::Permissions::from_mode(0o444)).unwrap();
        assert!(written(&file, "lost").unwrap_err().to_string().contains("read-only"));
        assert!(written(folder.path(), "lost").unwrap_err().to_string().contains("is a folder"));
        assert_eq!(fs::read_to_string(&file).unwrap(), "new");
    }

    /// This includes names that differ only in case.
    #[test]
    fn different_names_give_different_file_names() {
        let names = [
            "raft/storm",
            "raft-storm",
            "raft.storm",
            "raft/Storm",
            "raft_storm",
            "raft storm",
            "raft~2fstorm",
            "é",
            "e\u{301}",
        ];
        let stems: std::collections::BTreeSet<String> =
            names.iter().map(|name| stem(name).to_lowercase()).collect();
        assert_eq!(stems.len(), names.len(), "{stems:?}");
        assert_eq!(stem("two-phase-commit/bug-vote-again"), "two-phase-commit.bug-vote-again");
    }
}
