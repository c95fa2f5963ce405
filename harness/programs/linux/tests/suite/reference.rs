//! Tests that the page of system calls is up to date. `just reference` writes it.

use std::{env, fs};

#[test]
fn the_reference_of_system_calls_is_up_to_date() {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../docs/reference/system-calls.md");
    let page = stormglass_linux::reference_page();
    if env::var_os("STORMGLASS_WRITE_REFERENCE").is_some() {
        fs::write(file, &page).unwrap();
    }
    assert!(fs::read_to_string(file).is_ok_and(|old| old == page), "{file} is stale; run `just reference`");
}
