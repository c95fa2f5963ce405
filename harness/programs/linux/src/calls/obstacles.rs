//! Remembers the failed calls that may explain why a program does not start.

use nix::errno::Errno;
use syscalls::Sysno;

use super::call::Call;
use crate::interface::Obstacle;
use crate::proc;

pub(super) fn note(call: &mut Call<'_>, name: Option<Sysno>, errno: Errno) {
    let report = &mut call.os.report;
    let path = || String::from_utf8_lossy(&call.last_path).into_owned();
    let name = name.map_or("", |name| name.name());
    match (errno, call.last_path.is_empty()) {
        (Errno::ENOENT, false) if let Some(name) = proc::missing(&path()) => {
            report.refuse(format!("the file {name}"));
        }
        (Errno::ENOENT, false) => report.hinder(Obstacle::MissingFile(path())),
        (Errno::EACCES | Errno::EROFS, false) => report.hinder(Obstacle::Forbidden(path())),
        // Epoll refuses an ordinary file even for root, and Go tries to add each one.
        (Errno::EPERM, _) if name == "epoll_ctl" => {}
        (Errno::EPERM, false) => report.hinder(Obstacle::NotPermitted(format!("{name} of {}", path()))),
        (Errno::EPERM, true) => report.hinder(Obstacle::NotPermitted(name.to_owned())),
        _ => {}
    }
}

/// Whether the call has looked for the same file as the last one that failed.
pub(super) fn is_repeated(call: &Call<'_>) -> bool {
    matches!(call.os.report.obstacles.back(), Some(Obstacle::MissingFile(path)) if path.as_bytes() == call.last_path)
}
