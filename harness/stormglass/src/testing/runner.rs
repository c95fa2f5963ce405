//! Runs the tests so that what nodes print cannot corrupt results in JSON.

use libtest_mimic::{Arguments, Conclusion, Trial};

/// Runs the tests, and prints their results to standard output.
pub(super) fn run(arguments: &Arguments, trials: Vec<Trial>) -> Conclusion {
    #[cfg(unix)]
    if arguments.format == Some(libtest_mimic::FormatSetting::Json)
        && arguments.logfile.is_none()
        && let Ok((mut results, writer)) = std::io::pipe()
        && let path = format!("/dev/fd/{}", std::os::fd::AsRawFd::as_raw_fd(&writer))
        && std::path::Path::new(&path).exists()
    {
        // The library writes either to standard output or to a path, so the path is that of a pipe.
        let mut out = stormglass_cli::ReservedStdout::take();
        return std::thread::scope(|scope| {
            scope.spawn(move || std::io::copy(&mut results, &mut out));
            let _open_until_the_end = writer;
            libtest_mimic::run(&Arguments { logfile: Some(path), ..arguments.clone() }, trials)
        });
    }
    libtest_mimic::run(arguments, trials)
}
