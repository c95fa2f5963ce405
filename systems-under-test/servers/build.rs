//! Lists the files in the folders of all systems, which the crate includes.

use std::path::Path;
use std::{env, fs, io};

fn main() -> io::Result<()> {
    println!("cargo::rerun-if-changed=.");
    let mut files = Vec::new();
    for entry in fs::read_dir(".")? {
        let name = entry?.file_name().to_string_lossy().into_owned();
        if Path::new(&name).is_dir()
            && !["src", "tests", "target", "further", "reported"].contains(&&name[..])
        {
            collect(&name, &mut files)?;
        }
    }
    files.sort();
    let pair =
        |path| format!("({path:?}, include_str!(concat!(env!(\"CARGO_MANIFEST_DIR\"), \"/\", {path:?}))),\n");
    let pairs: String = files.iter().map(pair).collect();
    let out = env::var_os("OUT_DIR").expect("cargo sets this variable");
    fs::write(Path::new(&out).join("files.rs"), format!("&[\n{pairs}]"))
}

fn collect(path: &str, files: &mut Vec<String>) -> io::Result<()> {
    // Editors and Python leave these behind.
    if path
        .split('/')
        .any(|name| name.starts_with('.') || name.ends_with(['~', '#']) || name == "__pycache__")
    {
        return Ok(());
    }
    if Path::new(path).is_dir() {
        for entry in fs::read_dir(path)? {
            collect(&format!("{path}/{}", entry?.file_name().to_string_lossy()), files)?;
        }
    } else {
        files.push(path.to_owned());
    }
    Ok(())
}
