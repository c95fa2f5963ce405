//! Keeps standard output for results. What the code under test prints goes to standard error.

use std::fs::File;
use std::io::{self, LineWriter, Write};

/// Writes to the standard output of the process. While this value exists, `print!` writes to standard error instead. That needs Unix:
/// elsewhere both write to standard output.
///
/// It holds no lock, so any thread can print.
pub struct ReservedStdout {
    original: Option<LineWriter<File>>,
}

impl ReservedStdout {
    /// Takes standard output away from all other code.
    #[must_use]
    pub fn take() -> ReservedStdout {
        ReservedStdout { original: redirect().ok().map(LineWriter::new) }
    }
}

impl Write for ReservedStdout {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match &mut self.original {
            Some(original) => original.write(bytes),
            None => io::stdout().write(bytes),
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        match &mut self.original {
            Some(original) => original.flush(),
            None => io::stdout().flush(),
        }
    }
}

#[cfg(unix)]
impl Drop for ReservedStdout {
    fn drop(&mut self) {
        let Some(original) = &mut self.original else { return };
        // Nothing can report these errors. A `print!` without a line break is still in the buffer, and belongs to standard error.
        let _ = (original.flush(), io::stdout().flush(), rustix::stdio::dup2_stdout(original.get_ref()));
    }
}

/// Returns the former standard output.
#[cfg(unix)]
fn redirect() -> io::Result<File> {
    use std::os::fd::AsFd;

    let original = io::stdout().as_fd().try_clone_to_owned()?;
    rustix::stdio::dup2_stdout(io::stderr())?;
    Ok(original.into())
}

#[cfg(not(unix))]
fn redirect() -> io::Result<File> {
    Err(io::ErrorKind::Unsupported.into())
}
