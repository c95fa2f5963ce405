//! A compiled C program.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

pub(crate) struct Probe {
    pub(crate) name: &'static str,
    pub(crate) binary: PathBuf,
}

impl Probe {
    /// Compiles `tests/probes/NAME.c` with these additional flags.
    pub(crate) fn compile(name: &'static str, flags: &[&str]) -> Probe {
        let source = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("tests/probes/{name}.c"));
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("probes{}", flags.concat()));
        std::fs::create_dir_all(&folder).unwrap();
        // Another test process may be running the probe, so the new binary replaces it in one step.
        let draft = tempfile::tempdir_in(&folder).unwrap();
        let compiled = draft.path().join(name);
        let mut compiler = Command::new("cc");
        compiler.args(["-Wall", "-Werror", "-pthread"]).args(flags).arg(source).args(["-lm", "-o"]);
        let output = compiler.arg(&compiled).output().expect("the C compiler `cc` is installed");
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        let binary = folder.join(name);
        std::fs::rename(compiled, &binary).unwrap();
        Probe { name, binary }
    }

    /// The names of its cases.
    pub(crate) fn cases(&self) -> Vec<String> {
        self.run_on_linux(&[]).lines().map(str::to_owned).collect()
    }

    /// What the probe prints in an empty folder of this computer.
    pub(crate) fn run_on_linux(&self, arguments: &[&str]) -> String {
        let folder = tempfile::tempdir().unwrap();
        let mut command = Command::new(&self.binary);
        let output = command.args(arguments).env_clear().current_dir(&folder).stdin(Stdio::null()).output();
        let output = output.unwrap();
        let printed = String::from_utf8_lossy(&output.stdout).into_owned();
        assert!(
            output.status.success(),
            "{} {arguments:?} fails on Linux, {}:\n{printed}",
            self.name,
            output.status
        );
        printed
    }
}
