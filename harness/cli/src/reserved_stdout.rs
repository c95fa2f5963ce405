//! Keeps standard output for results. What the code under test prints goes to standard error.

use std::fs::File;
use std::io::{self, IsTerminal, LineWriter, Write};
use std::sync::{Arc, Mutex};

/// The standard output while it is reserved, if it is no terminal.
static PIPE: Mutex<Option<Arc<File>>> = Mutex::new(None);

/// The standard output for bytes that must pass unchanged. `None` if it is a terminal, or the command runs inside another program.
#[cfg(feature = "programs")]
pub(crate) fn pipe() -> Option<Arc<File>> {
    PIPE.lock().ok()?.clone()
}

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
        let original = redirect().ok();
        let pipe = original.as_ref().filter(|it| !it.is_terminal()).and_then(|it| it.try_clone().ok());
        _ = PIPE.lock().map(|mut slot| *slot = pipe.map(Arc::new));
        ReservedStdout { original: original.map(LineWriter::new) }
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
        _ = PIPE.lock().map(|mut slot| *slot = None);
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
