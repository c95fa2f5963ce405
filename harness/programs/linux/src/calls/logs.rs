//! The files whose lines belong to the log of a host.
//!
//! A file is a log if a pattern matches it or one of its folders, by its real path or by the absolute one with which it was opened. `*`
//! stands for any text. A pattern that begins with `!` excludes files. Rotated copies, such as `a.log.1` and `a.log.gz`, match only a
//! pattern that has no `*` at its end.
//!
//! The checks depend on these lines. So a log or a file for assertions can be created and written whatever faults its disk has.

use stormglass_core::disk::replace_disk_faults;

use super::call::Call;
use crate::fs::{FileSystem, Ino, Place};
use crate::interface::Notice;

/// Whether a file that is opened for writing is a log.
pub(super) fn is_opened(call: &mut Call<'_>, inode: Ino) -> bool {
    let patterns = &call.os.config.host.logs;
    if patterns.is_empty() {
        return false;
    }
    let found =
        matching(patterns, &[&call.os.fs.path_text(inode), &String::from_utf8_lossy(&call.last_path)]);
    for &index in &found {
        call.os.report.tell_once(call.os.config.host.logs[index].clone(), Notice::LogOpened);
    }
    !found.is_empty()
}

/// Changes a file. If it `is_observed`, no fault of the disk hits the change.
pub(super) fn change<T>(
    call: &mut Call<'_>,
    is_observed: bool,
    change: impl FnOnce(&mut FileSystem) -> T,
) -> T {
    let fs = &mut call.os.fs;
    if !is_observed {
        return change(fs);
    }
    let faults = replace_disk_faults(&mut fs.disk, Vec::new());
    let result = change(fs);
    replace_disk_faults(&mut fs.disk, faults);
    result
}

/// An observed file has been written. A full disk counts that as an access that it has met, so the report must say that it has succeeded.
pub(super) fn note_spared(call: &mut Call<'_>, inode: Ino) {
    let fs = &mut call.os.fs;
    if fs.inode(inode).place == Place::Disk && !fs.disk.has_space() {
        call.os
            .report
            .tell_once(format!("a log in {}", fs.path_text(fs.inode(inode).parent)), Notice::SparedLog);
    }
}

/// Whether a new name in a folder is that of a log, of a folder of logs, or of a file for assertions.
pub(super) fn is_observed_name(call: &Call<'_>, (folder, name): (Ino, &[u8])) -> bool {
    let folder = call.os.fs.path_text(folder);
    is_observed(call, &format!("{}/{}", folder.trim_end_matches('/'), String::from_utf8_lossy(name)))
}

/// The same for the real path of the file that this call opens.
pub(super) fn is_observed(call: &Call<'_>, real: &str) -> bool {
    let (host, paths) = (&call.os.config.host, [real, &String::from_utf8_lossy(&call.last_path)]);
    !matching(&host.logs, &paths).is_empty()
        || host.assertion_files.iter().any(|pattern| paths.iter().any(|path| matches(pattern, path)))
}

/// Whether it is a file for assertions.
pub(super) fn has_assertions(call: &Call<'_>, inode: Ino) -> bool {
    let patterns = &call.os.config.host.assertion_files;
    let paths = || [call.os.fs.path_text(inode), String::from_utf8_lossy(&call.last_path).into_owned()];
    !patterns.is_empty() && paths().iter().any(|path| patterns.iter().any(|pattern| matches(pattern, path)))
}

pub(super) fn note_write(call: &mut Call<'_>, inode: Ino, start: u64, bytes: &[u8]) {
    // Files such as `wtmp` are not text.
    let lines = bytes.split_inclusive(|&byte| byte == b'\n').filter(|line| !line.contains(&0));
    let (text, report) = (lines.collect::<Vec<_>>().concat(), &mut call.os.report);
    report.output += text.len() as u64;
    report.notices.extend((start == 0).then_some(Notice::LogBegins(inode)));
    report.notices.push(Notice::Logged(inode, text));
}

/// A log gets lines that no write shows.
pub(super) fn note_unread(call: &mut Call<'_>, inode: Ino) {
    let path = call.os.fs.path_text(inode);
    call.os.report.tell_once(format!("the log {path}"), Notice::UnreadLog);
}

pub(super) fn is_log(call: &Call<'_>, inode: Ino) -> bool {
    let patterns = &call.os.config.host.logs;
    !patterns.is_empty() && !matching(patterns, &[&call.os.fs.path_text(inode)]).is_empty()
}

/// Unlike [`has_assertions`], this looks only at the real path.
pub(super) fn is_for_assertions(call: &Call<'_>, inode: Ino) -> bool {
    call.os.config.host.assertion_files.iter().any(|pattern| matches(pattern, &call.os.fs.path_text(inode)))
}

/// The indexes of the patterns that make a file with these paths a log.
fn matching(patterns: &[String], paths: &[&str]) -> Vec<usize> {
    let covers = |pattern: &str, path: &str| {
        let folders = path.match_indices('/').map(|(end, _)| &path[..end]);
        path.starts_with('/')
            && folders.chain([path]).any(|path| matches(pattern.trim_end_matches('/'), path))
    };
    if patterns
        .iter()
        .filter_map(|it| it.strip_prefix('!'))
        .any(|it| paths.iter().any(|path| covers(it, path)))
    {
        return Vec::new();
    }
    let is_rotated = |path: &str| {
        path.rsplit_once('.').is_some_and(|(_, it)| ["gz", "old"].contains(&it) || it.parse::<u8>().is_ok())
    };
    let names = |pattern: &str, path: &str| match is_rotated(path) {
        true => !pattern.ends_with('*') && matches(pattern, path),
        false => covers(pattern, path),
    };
    (0..patterns.len()).filter(|&index| paths.iter().any(|path| names(&patterns[index], path))).collect()
}

/// Whether a path matches a pattern in which `*` stands for any text.
fn matches(pattern: &str, path: &str) -> bool {
    let Some((first, rest)) = pattern.split_once('*') else { return pattern == path };
    let (middle, last) = rest.rsplit_once('*').unwrap_or(("", rest));
    let inside = path.strip_prefix(first).and_then(|path| path.strip_suffix(last));
    inside
        .and_then(|text| middle.split('*').try_fold(text, |text, part| Some(text.split_once(part)?.1)))
        .is_some()
}

#[cfg(test)]
mod tests {
    #[test]
    fn patterns_name_files_and_folders_but_no_rotated_copies() {
        let patterns = ["/var/log", "/data/*.log", "/data/out.1", "!*/access.log"].map(str::to_owned);
        for (path, expected) in [
            ("/var/log/a/b", &[0][..]),
            ("/var/logs", &[]),
            ("/var/log/a.log.1", &[]),
            ("/var/log/nginx/access.log", &[]),
            ("/data/a/b.log", &[1]),
            ("/data/out.1", &[2]),
        ] {
            assert_eq!(super::matching(&patterns, &[path]), expected, "{path}");
        }
    }
}
