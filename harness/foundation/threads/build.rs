//! Decides whether this build replaces functions of the C library, and compiles their weak symbols.

use std::env::{var, var_os};
use std::path::PathBuf;
use std::process::Command;

fn main() {
    println!("cargo::rerun-if-changed=src/c_library");
    // A sanitizer replaces the same functions. Stable Rust cannot ask for `cfg(sanitize)` in the code.
    if cfg("SANITIZE").is_some() {
        println!("cargo::rustc-cfg=stormglass_allow_real");
    } else if cfg("TARGET_OS").as_deref() == Some("linux") && cfg("TARGET_ENV").as_deref() == Some("gnu") {
        compile_weak_symbols();
    }
}

fn cfg(name: &str) -> Option<String> {
    var(format!("CARGO_CFG_{name}")).ok()
}

/// An rlib is an archive of object files, so this needs no C compiler. Only `c_library` links it.
fn compile_weak_symbols() {
    if ["MIRI", "STORMGLASS_ALLOW_THREADS", "STORMGLASS_ALLOW_REAL"]
        .into_iter()
        .any(|name| cfg(name).is_some())
    {
        return;
    }
    let variable = |name: &str| var_os(name).expect("cargo sets it for build scripts");
    let folder = PathBuf::from(variable("OUT_DIR"));
    let mut rustc = Command::new(variable("RUSTC"));
    rustc.args(["src/c_library/weak.rs", "--edition=2024", "--crate-type=rlib", "-Cembed-bitcode=no"]);
    rustc.args(cfg("MADSIM").map(|_| "--cfg=madsim"));
    rustc.arg("--target").arg(variable("TARGET")).arg("-o").arg(folder.join("libstormglass_weak.a"));
    assert!(
        rustc.status().is_ok_and(|status| status.success()),
        "{rustc:?} failed; RUSTFLAGS=\"--cfg stormglass_allow_real\" builds without it"
    );
    println!("cargo::rustc-link-search=native={}", folder.display());
}
