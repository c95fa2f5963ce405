//! Replays the regressions that were kept with this command. Other crates do not know all its engines and systems.
#![allow(clippy::unwrap_used, reason = "tests")]

use std::path::{Path, PathBuf};

use stormglass_cli::kept::judge;
use stormglass_cli::{App, Library};
use stormglass_engines::{library, not_built, registry};
use stormglass_files::Source;

/// The name of the system in a kept plan.
fn system(file: &Path) -> String {
    let known: Vec<&str> = registry().names().into_iter().chain(not_built()).collect();
    let head = Source::open(file).and_then(|source| source.plan_head(&known));
    head.unwrap_or_else(|mistakes| panic!("{}: {mistakes}", file.display())).system
}

/// Plans of simulated services are skipped if these are not built in.
#[test]
fn every_kept_plan_has_its_expected_verdict() {
    let app = App::new(registry(), library());
    let built = |file: &PathBuf| !not_built().contains(&&system(file)[..]);
    let files = app.library.kept().unwrap().into_iter().filter(built);
    let wrong: Vec<String> = files.filter_map(|file| judge(&app, &file).err()).collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
}

/// A kept plan is replayed on the engine that found the bug. The test fails when the bug is no longer found.
#[test]
fn a_kept_plan_is_replayed_on_its_engine() {
    let folder = tempfile::tempdir().unwrap();
    let app = || App::new(registry(), library().keeping_in(folder.path()));
    for (scenario, engine) in
        [("two-phase-commit/bug-silence-is-yes", "madsim"), ("lock/bug-no-grace", "turmoil")]
    {
        let name = scenario.replace('/', "-");
        let keeps = |seed: String| {
            let words =
                ["stormglass", "keep", scenario, "--seed", &seed, "--engine", engine, "--name", &name];
            app().call(words, &mut Vec::new()).is_ok()
        };
        assert!((0..20).map(|seed| seed.to_string()).any(keeps), "no seed of {scenario} can be kept");
        let file = folder.path().join(format!("{name}.toml"));
        let text = std::fs::read_to_string(&file).unwrap();
        assert!(text.contains(&format!("engine = \"{engine}\"")), "{text}");
        assert_eq!(judge(&app(), &file), Ok(()));
        let repaired: String =
            text.lines().filter(|line| !line.starts_with("bug =")).flat_map(|line| [line, "\n"]).collect();
        std::fs::write(&file, repaired).unwrap();
        assert!(judge(&app(), &file).unwrap_err().contains("no longer shows what it expects"));
    }
    assert_eq!(app().library.kept().unwrap().len(), 2);
    let elsewhere = Library::in_folder(Path::new(env!("CARGO_MANIFEST_DIR")).join("../scenarios"));
    assert_ne!(elsewhere.regressions(), library().regressions());
}
