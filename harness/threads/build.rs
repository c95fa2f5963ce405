//! Leaves the C library to a sanitizer, which replaces the same functions. Stable Rust cannot ask for `cfg(sanitize)` in the code.

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    if std::env::var_os("CARGO_CFG_SANITIZE").is_some() {
        println!("cargo::rustc-cfg=stormglass_allow_real");
    }
}
