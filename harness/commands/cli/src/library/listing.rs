//! Decides which files of a folder are scenarios, and which only look like one.

use std::path::{Path, PathBuf};
use std::{fmt, fs, io};

use stormglass_core::numbered::sort_by;
use stormglass_files::Source;
use stormglass_runner::invocation::FAILURES;

use super::{is_plan, is_toml};

/// Larger files with another extension are not read.
const LARGEST_CANDIDATE: u64 = 1 << 16;
/// A TOML file directly in the folder is a scenario if it has one of these keys. Otherwise it belongs to another tool.
const KEYS: [&str; 8] = ["system", "extends", "about", "seeds", "workload", "nemesis", "fault", "expect"];

/// A file that looks like a scenario or a plan, but does not run with the scenarios. It is displayed as a sentence that says why.
#[derive(Clone, Debug)]
pub struct LeftOut {
    path: PathBuf,
    name: String,
    reason: &'static str,
}

impl LeftOut {
    /// Its path within the folder of scenarios, with `/` between folders.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.name
    }
}

impl fmt::Display for LeftOut {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "`{}` is left out: {}", self.path.display(), self.reason)
    }
}

/// The files under a folder, except hidden ones: editors and file systems create those.
#[derive(Default)]
pub(super) struct Listing {
    /// The names of the scenarios: their relative paths without the extension.
    pub(super) names: Vec<String>,
    /// The other files, each with its relative path.
    others: Vec<(PathBuf, String)>,
}

impl Listing {
    pub(super) fn of(folder: &Path) -> io::Result<Listing> {
        let mut listing = Listing::default();
        listing.add(folder, "")?;
        sort_by(&mut listing.others, Ord::cmp);
        Ok(listing)
    }

    fn add(&mut self, folder: &Path, prefix: &str) -> io::Result<()> {
        for entry in fs::read_dir(folder)? {
            let entry = entry?;
            let (path, file) = (entry.path(), entry.file_name());
            let name = format!("{prefix}{}", file.display());
            if file.as_encoded_bytes().starts_with(b".") {
                continue;
            } else if !entry.file_type().is_ok_and(|kind| kind.is_file()) && path.is_dir() {
                // Cargo marks its folder of builds with this file.
                if !path.join("CACHEDIR.TAG").exists() && !path.ends_with(FAILURES) {
                    self.add(&path, &format!("{name}/"))?;
                }
            } else if is_toml(&name)
                && !name.contains('\u{fffd}')
                && (!prefix.is_empty() || is_scenario(&path))
            {
                self.names.push(name[..name.len() - ".toml".len()].to_owned());
            } else {
                self.others.push((path, name));
            }
        }
        Ok(())
    }

    pub(super) fn left_out(self, is_selected: &dyn Fn(&str) -> bool) -> impl Iterator<Item = LeftOut> {
        self.others
            .into_iter()
            .filter(|(_, name)| is_selected(name))
            .filter_map(|(path, name)| Some(LeftOut { reason: reason(&path, &name)?, path, name }))
    }
}

/// The file of the scenario with this name, whatever the case of its extension.
pub(super) fn scenario_file(folder: &Path, name: &str) -> Option<PathBuf> {
    let exists = |path: &PathBuf| path.is_file() || path.is_symlink();
    let usual = folder.join(format!("{name}.toml"));
    if exists(&usual) {
        return Some(usual);
    }
    let mut others = usual.parent()?.read_dir().ok()?.filter_map(|entry| Some(entry.ok()?.path()));
    others.find(|path| {
        path.file_stem() == usual.file_stem() && is_toml(&path.to_string_lossy()) && exists(path)
    })
}

/// Whether a TOML file is meant as a scenario. One that cannot be read counts, so that its error is shown.
fn is_scenario(path: &Path) -> bool {
    let Ok(source) = Source::open(path) else { return true };
    let has_key = |table: toml::Table| KEYS.iter().any(|key| table.contains_key(*key));
    !is_plan(&source) && source.text.parse().map_or(true, has_key)
}

/// Why a file does not run; `None` if it was never meant to.
fn reason(path: &Path, name: &str) -> Option<&'static str> {
    if is_toml(name) && name.contains('\u{fffd}') {
        return Some("its name is not UTF-8");
    }
    if is_toml(name) {
        let is_saved = Source::open(path).is_ok_and(|source| is_plan(&source));
        return is_saved
            .then_some("it is a saved plan; run it with `replay`, or move it to the folder of kept plans");
    }
    // Editors keep the last version of a file in these.
    if name.ends_with(['~', '#']) {
        return None;
    }
    let is_small = path.metadata().is_ok_and(|file| file.is_file() && file.len() <= LARGEST_CANDIDATE);
    let text =
        is_small.then(|| Source::open(path).ok()).flatten().map(|source| source.text).unwrap_or_default();
    let is_yaml = [".yml", ".yaml"].iter().any(|extension| name.ends_with(extension));
    let looks_like_one = path.file_name()?.to_string_lossy().to_lowercase().contains(".toml")
        || text.parse::<toml::Table>().is_ok_and(|table| table.contains_key("system"))
        || (is_yaml && text.lines().any(|line| line.starts_with("system:")));
    looks_like_one.then_some("a scenario is a TOML file whose name ends with `.toml`")
}
