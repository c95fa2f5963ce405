//! A project in a folder, and what Stormglass and Compose read there.

use std::collections::BTreeMap;
use std::fmt::Write;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use stormglass_compose::{Files, Wanted, translate_project};
use tempfile::TempDir;
use toml::Table;

/// The files of a project, and how a command starts in its folder.
#[derive(Clone)]
pub(crate) struct Case {
    pub(crate) files: BTreeMap<String, Vec<u8>>,
    pub(crate) environment: BTreeMap<String, String>,
    /// The values of `-f`.
    pub(crate) listed: Vec<&'static str>,
}

impl Default for Case {
    fn default() -> Case {
        let environment = [("SET", "set"), ("EMPTY", "")].map(|(name, value)| (name.into(), value.into()));
        Case { files: BTreeMap::new(), environment: environment.into(), listed: Vec::new() }
    }
}

impl Case {
    pub(crate) fn of<T: AsRef<[u8]>>(files: &[(&str, T)]) -> Case {
        let files = files.iter().map(|(name, bytes)| (name.to_string(), bytes.as_ref().to_vec()));
        Case { files: files.collect(), ..Case::default() }
    }

    pub(crate) fn add(&mut self, name: &str, bytes: impl Into<Vec<u8>>) {
        self.files.insert(name.to_owned(), bytes.into());
    }

    pub(crate) fn set(&mut self, name: &str, value: &str) {
        self.environment.insert(name.to_owned(), value.to_owned());
    }

    pub(crate) fn write(self) -> Folder {
        let outer = tempfile::tempdir().unwrap();
        let path = outer.path().join("shop");
        for (name, bytes) in &self.files {
            fs::create_dir_all(path.join(name).parent().unwrap()).unwrap();
            fs::write(path.join(name), bytes).unwrap();
        }
        Folder { case: self, path, _outer: outer }
    }
}

pub(crate) struct Folder {
    case: Case,
    pub(crate) path: PathBuf,
    _outer: TempDir,
}

/// The groups of a scenario, and the notes. In both, `@` stands for the folder.
#[derive(Debug, PartialEq)]
pub(crate) struct Reading {
    pub(crate) groups: Table,
    pub(crate) notes: String,
}

impl Folder {
    pub(crate) fn read(&self) -> Result<Reading, String> {
        let listed = Vec::from_iter(self.case.listed.iter().map(PathBuf::from));
        self.read_as(&if listed.is_empty() { Files::Found } else { Files::Listed(listed) }, &self.path)
    }

    pub(crate) fn read_as(&self, files: &Files, start: &Path) -> Result<Reading, String> {
        self.translate(files, start, self.case.environment.clone())
    }

    /// Reads the output of `docker-compose config`, which needs no variables.
    pub(crate) fn read_config(&self, config: &str) -> Result<Reading, String> {
        fs::write(self.path.join("config.yaml"), config).unwrap();
        let environment = [("COMPOSE_DISABLE_ENV_FILE".to_owned(), "1".to_owned())];
        self.translate(&Files::Listed(vec!["config.yaml".into()]), &self.path, environment.into())
    }

    fn translate(
        &self,
        files: &Files,
        start: &Path,
        environment: BTreeMap<String, String>,
    ) -> Result<Reading, String> {
        let plain = |text: String| text.replace(self.path.to_str().unwrap(), "@");
        let (found, _) = translate_project(
            files,
            start,
            environment,
            Wanted { has_storm: true, has_stack: true, suite: None },
        )
        .map_err(|error| plain(error.to_string()))?;
        let mut scenario: Table = plain(found.source.text).parse().unwrap();
        let groups = scenario.remove("program").unwrap().try_into().unwrap();
        Ok(Reading { groups, notes: plain(found.notes.join("\n")) })
    }

    /// The JSON that Compose prints, or its error.
    pub(crate) fn config(&self) -> Result<String, String> {
        let mut command =
            Command::new(std::env::var_os("STORMGLASS_COMPOSE").unwrap_or("docker-compose".into()));
        command.env_clear().envs(&self.case.environment).env("PATH", std::env::var_os("PATH").unwrap());
        command.env("HOME", &self.path).current_dir(&self.path);
        command.args(self.case.listed.iter().flat_map(|file| ["-f", file])).args(["config", "--format=json"]);
        let output = command.output().expect("docker-compose is installed");
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        if output.status.success() { Ok(text(&output.stdout)) } else { Err(text(&output.stderr)) }
    }

    /// The project, for the message of a failed test.
    pub(crate) fn describe(&self) -> String {
        let mut text = format!("{:?} {:?}\n", self.case.environment, self.case.listed);
        for (name, bytes) in &self.case.files {
            let content = match bytes.strip_prefix(b"\xff\xfe") {
                Some(wide) => String::from_utf16_lossy(&Vec::from_iter(
                    wide.as_chunks().0.iter().copied().map(u16::from_le_bytes),
                )),
                None => String::from_utf8_lossy(bytes).into_owned(),
            };
            writeln!(text, "==> {name}\n{content}").unwrap();
        }
        text
    }
}
