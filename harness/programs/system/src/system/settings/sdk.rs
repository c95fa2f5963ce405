//! The files and variables through which programs report their assertions.

use super::given_files::HostFile;

const OUTPUT_FILE: &str = "/dev/antithesis/sdk.jsonl";
const STOP_FAULTS: &str = "/dev/antithesis/stop-faults";
const LOCAL_OUTPUT: &str = "ANTITHESIS_SDK_LOCAL_OUTPUT";
pub(super) const ENVIRONMENT: [(&str, &str); 3] = [
    ("ANTITHESIS_OUTPUT_DIR", "/dev/antithesis"),
    (LOCAL_OUTPUT, OUTPUT_FILE),
    ("ANTITHESIS_STOP_FAULTS", STOP_FAULTS),
];
/// The messenger gets the kind, the message, the status of the command, and the command.
const SCRIPT: &str = r#"#!/bin/sh
kind=$1 message=$2 status=
if [ $# -gt 2 ]; then shift 2; "$@"; status=$?; fi
exec /dev/antithesis/assert "$kind" "$message" "$status" "$*"
"#;

/// The files that a host needs for this.
pub(crate) fn files() -> Vec<HostFile> {
    let file = |path: &str, bytes, permissions| HostFile { path: path.to_owned(), bytes, permissions };
    vec![
        file("/usr/lib/libvoidstar.so", stormglass_linux::sdk_library(), 0o755),
        file("/usr/bin/stormglass-assert", SCRIPT.into(), 0o755),
        file("/dev/antithesis/assert", stormglass_linux::messenger(), 0o755),
        file(STOP_FAULTS, stormglass_linux::messenger(), 0o755),
        file(OUTPUT_FILE, Vec::new(), 0o666),
    ]
}

/// The files whose content is read. A scenario may have set the variables to other paths.
pub(crate) fn file_patterns(variable: &dyn Fn(&str) -> Option<String>) -> Vec<String> {
    let own = variable(LOCAL_OUTPUT)
        .filter(|path| !path.is_empty())
        .map(|path| format!("*/{}", path.trim_start_matches(['.', '/'])));
    ["*/sdk.jsonl".to_owned()].into_iter().chain(own).collect()
}
