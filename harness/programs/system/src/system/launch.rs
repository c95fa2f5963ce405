//! What a node or a client program needs to start: commands, environment, files and limits.

use std::collections::BTreeMap;
use std::path::Path;

use stormglass_core::behaviours::Behaviours;
use stormglass_explore::Pattern;
use stormglass_files::programs::{File, Limits, MayExit, TextOr};
use stormglass_linux::{Command, Config, Exit, User};
use stormglass_plan::problem::{Part, Problem};

use super::accounts::Accounts;
use super::given_files::{Content, GivenFile, HostFile, absolute, is_on_disk, wrong_path};
use super::layout::{Member, ip_of};
use super::lookup::{Mounts, is_executable};
use super::maelstrom::Maelstrom;
use super::packages::{self, CONFIGURED, facts};
use super::programs::RealFiles;
use super::template::{Scope, Template};

/// The folder in which programs start.
pub(super) const HOME: &str = "/data";
const USUAL_LOGS: &str = "/var/log";
const CORES_MAX: u32 = 64;

/// The settings that groups and client programs have in common, as the scenario has them.
pub(super) struct Written<'w> {
    pub(super) command: &'w [String],
    pub(super) packages: &'w [String],
    pub(super) user: Option<&'w str>,
    pub(super) prepare: &'w [Vec<String>],
    pub(super) setup: &'w [Vec<String>],
    pub(super) env: &'w BTreeMap<String, String>,
    pub(super) files: &'w BTreeMap<String, TextOr<File>>,
    pub(super) may_exit: &'w MayExit,
    pub(super) cores: u32,
    pub(super) limits: &'w Limits,
}

/// The same settings, checked, with all programs and files found.
pub(super) struct Launch {
    /// The table in the scenario: `program.etcd`.
    pub(super) table: String,
    pub(super) command: CommandLine,
    pub(super) prepare: Vec<CommandLine>,
    pub(super) setup: Vec<CommandLine>,
    pub(super) files: Vec<GivenFile>,
    pub(super) mounts: Mounts,
    /// The real files that were copied.
    pub(super) copied: RealFiles,
    env: BTreeMap<String, Template>,
    exit_lines: Vec<Pattern>,
    exit_statuses: Vec<u8>,
    cores: u32,
    accounts: Accounts,
    user: User,
    pub(super) syncs_names: bool,
    pub(super) is_ext4: bool,
    pub(super) logs: Vec<(String, Template)>,
    pub(super) limits: stormglass_linux::Limits,
}

/// A program with its arguments.
#[derive(Default)]
pub(super) struct CommandLine {
    /// The program as the scenario names it.
    pub(super) name: String,
    path: String,
    arguments: Vec<Template>,
}

impl Launch {
    /// Checks the settings in the table at `path`.
    pub(super) fn new(written: &Written<'_>, scope: &Scope<'_>, path: &str) -> Result<Launch, Problem> {
        if !(1..=CORES_MAX).contains(&written.cores) {
            let problem =
                Problem::new(format!("{path}.cores"), format!("a host cannot have {} cores", written.cores));
            return Err(problem.expected(format!("from 1 to {CORES_MAX}")));
        }
        let unreadable = |error| Problem::new(path, format!("the working directory cannot be read: {error}"));
        let (layers, mut lines) = packages::layers(written.packages, &format!("{path}.packages"))?;
        if let Some(name) = written.user.filter(|name| !Accounts::new(&lines).has_user(name)) {
            lines += &facts::of_computer(&|known| known == name).join("\n");
        }
        let accounts = Accounts::new(&lines);
        let user = accounts.user(written.user).map_err(|why| {
            Problem::new(format!("{path}.user"), why)
                .help("add the package that has it to `packages`, or write a number")
        })?;
        let mut launch = Launch {
            table: path.trim_start_matches("params.").to_owned(),
            command: CommandLine::default(),
            prepare: Vec::new(),
            setup: Vec::new(),
            files: Vec::new(),
            mounts: Mounts::of_project(layers).map_err(unreadable)?,
            copied: RealFiles::new(),
            env: environment(written.env, scope, path)?,
            exit_lines: Pattern::all(&written.may_exit.lines, &format!("{path}.may-exit.lines"))?,
            exit_statuses: written.may_exit.statuses.clone(),
            cores: written.cores,
            accounts,
            user,
            syncs_names: false,
            is_ext4: false,
            logs: Vec::new(),
            limits: limits(written.limits),
        };
        for (name, file) in written.files {
            let at = format!("{path}.files.\"{name}\"");
            launch.add_file(GivenFile::new(name, file, scope, &at)?, &at)?;
        }
        for (index, words) in written.prepare.iter().enumerate() {
            let command = launch.command_line(words, scope, &format!("{path}.prepare[{index}]"))?;
            launch.prepare.push(command);
        }
        for (index, words) in written.setup.iter().enumerate() {
            let command = launch.command_line(words, scope, &format!("{path}.setup[{index}]"))?;
            launch.setup.push(command);
        }
        launch.command = launch.command_line(written.command, scope, &format!("{path}.command"))?;
        let default_path = Template::literal(launch.default_path());
        launch.env.entry("PATH".to_owned()).or_insert(default_path);
        Ok(launch)
    }

    /// The settings of the machine of a node or client.
    pub(super) fn config(&self, member: &Member, behaviours: Behaviours) -> Config {
        let mut config = Config::new(&member.hostname(member.address), ip_of(member.address));
        config.hosts = member.layout.hosts();
        config.cores = self.cores;
        config.syncs_names = self.syncs_names || self.is_ext4;
        config.has_disk = member.address.node().is_some();
        config.mounts.clone_from(&self.mounts.shown);
        config.layers = self.mounts.layers.folders().to_vec();
        config.limits = self.limits;
        config.traces_calls = tracing::enabled!(target: "calls", tracing::Level::TRACE);
        let host = &mut config.host;
        (host.behaviours, host.user, host.orders_replacements) =
            (behaviours, self.user.clone(), self.is_ext4);
        (host.neighbourhood, host.date) = (member.neighbourhood(), member.programs.date());
        host.listings = member.programs.listings.clone();
        host.logs = self.logs.iter().map(|(_, template)| template.text(member)).collect();
        host.logs.extend((!behaviours.logs_only_output).then(|| USUAL_LOGS.to_owned()));
        if behaviours.only_data_is_on_disk {
            host.user.is_privileged = false;
            config.layers.retain(|layer| !layer.ends_with(CONFIGURED));
        } else {
            self.accounts.apply(host);
        }
        config
    }

    /// The files that a node or client gets, with its accounts.
    pub(super) fn files_for(&self, member: &Member, behaviours: Behaviours) -> Vec<HostFile> {
        let is_needed =
            |path: &str| !behaviours.only_data_is_on_disk && self.files.iter().all(|file| file.path != path);
        let accounts = self.accounts.files().into_iter().filter(|(path, _)| is_needed(path));
        let accounts = accounts.map(|(path, text)| HostFile {
            path: path.to_owned(),
            bytes: text.into(),
            permissions: 0o644,
        });
        accounts.chain(self.files.iter().filter_map(|file| file.for_host(member))).collect()
    }

    /// One of its commands, for a node or client. Only clients and the programs of Maelstrom have an input.
    pub(super) fn command_for(&self, line: &CommandLine, member: &Member) -> Command {
        let arguments = line.arguments.iter().map(|argument| argument.text(member));
        let mut command = Command::default();
        command.path.clone_from(&line.path);
        // Interpreters find their libraries by the first argument.
        command.arguments = [line.path.clone()].into_iter().chain(arguments).collect();
        command.environment =
            self.env.iter().map(|(name, value)| (name.clone(), value.text(member))).collect();
        command.folder = HOME.to_owned();
        let is_main = std::ptr::eq(line, &raw const self.command);
        command.has_input = member.address.client().is_some() || (is_main && Maelstrom::is_spoken_by(member));
        command
    }

    /// The real files that the scenario names. A program may be a link, which the model reports only by its target.
    pub(super) fn named_files(&self) -> RealFiles {
        let is_real = |path: &&String| !is_on_disk(path) && self.files.iter().all(|file| file.path != **path);
        let programs = self
            .prepare
            .iter()
            .chain(&self.setup)
            .chain([&self.command])
            .map(|command| &command.path)
            .filter(is_real);
        programs.map(|path| (path.clone(), self.mounts.real(path))).chain(self.copied.clone()).collect()
    }

    /// Whether this log line explains the next exit.
    pub(super) fn announces_exit(&self, line: &str) -> bool {
        self.exit_lines.iter().any(|pattern| pattern.matches(line))
    }

    pub(super) fn allows(&self, exit: Exit) -> bool {
        matches!(exit, Exit::Status(status) if self.exit_statuses.contains(&status))
    }

    /// The folders of its commands, so that they find their own tools, and those of the system.
    fn default_path(&self) -> String {
        let (mut folders, system) = (Vec::new(), self.mounts.layers.system_path());
        for command in [&self.command].into_iter().chain(&self.setup).chain(&self.prepare) {
            let folder = command.path.rsplit_once('/').map_or("", |(folder, _)| folder);
            if !folder.is_empty()
                && !folders.contains(&folder)
                && system.split(':').all(|usual| usual != folder)
            {
                folders.push(folder);
            }
        }
        folders.push(system);
        folders.join(":")
    }

    pub(super) fn command_line(
        &mut self,
        words: &[String],
        scope: &Scope<'_>,
        path: &str,
    ) -> Result<CommandLine, Problem> {
        let mut templates = Vec::new();
        for (index, word) in words.iter().enumerate() {
            templates.push(without_nul(word, scope, &format!("{path}[{index}]"))?);
        }
        let Some(first) = templates.first() else {
            return Err(Problem::new(path, "the command is empty").expected("a program and its arguments"));
        };
        let path = format!("{path}[0]");
        let Some(name) = first.as_literal().map(str::to_owned) else {
            return Err(Problem::new(path, "the name of a program cannot have placeholders")
                .help("give each program a group of its own"));
        };
        let given = self.files.iter().find(|file| absolute(&name).is_some_and(|path| path == file.path));
        let found = match given {
            Some(file) if file.permissions & 0o100 != 0 => Ok(file.path.clone()),
            Some(file) => Err(format!(
                "the file `{}` is not executable, because it does not begin with `#!`",
                file.path
            )),
            // An earlier command may write the program.
            None if self.prepare.len() + self.setup.len() > 0
                && is_on_disk(&name)
                && !is_executable(Path::new(&name)) =>
            {
                Ok(name.clone())
            }
            None => self.mounts.find(&name, self.env.get("PATH").and_then(Template::as_literal)),
        };
        let help = match name.contains(' ') {
            true => "each argument is an item of the list; for a shell, write [\"sh\", \"-c\", \"…\"]",
            false if self.mounts.layers.has_packages() => "add its package to `packages`, or write its path",
            false => "install or build the program, or write its path",
        };
        let path = found.map_err(|message| Problem::new(path, message).help(help))?;
        Ok(CommandLine { name, path, arguments: templates.split_off(1) })
    }

    fn add_file(&mut self, file: GivenFile, at: &str) -> Result<(), Problem> {
        if self.files.iter().any(|other| other.path == file.path) {
            return Err(wrong_path(at, format!("the file `{}` is given twice", file.path)));
        }
        match (&file.content, file.from.clone()) {
            (Content::Shown, Some((_, real))) => self.mounts.shown.push((file.path.clone(), real)),
            (_, from) => self.copied.extend(from),
        }
        self.files.push(file);
        Ok(())
    }
}

fn without_nul(text: &str, scope: &Scope<'_>, path: &str) -> Result<Template, Problem> {
    match text.contains('\0') {
        true => Err(Problem::new(path, "a program cannot be given the character U+0000")),
        false => Template::new(text, scope, path),
    }
}

fn environment(
    written: &BTreeMap<String, String>,
    scope: &Scope<'_>,
    table: &str,
) -> Result<BTreeMap<String, Template>, Problem> {
    // A compiled module that a power loss has torn would keep Python from starting.
    let defaults = [("HOME", HOME), ("TZ", "UTC"), ("PYTHONDONTWRITEBYTECODE", "1")];
    let mut all = BTreeMap::from(defaults.map(|(name, value)| (name.to_owned(), Template::literal(value))));
    for (name, value) in written {
        let path = format!("{table}.env.\"{name}\"");
        if name.is_empty() || name.contains(['=', '\0']) {
            let problem = Problem::new(path, "this is not a valid name for a variable");
            return Err(Problem { part: Part::Key, ..problem });
        }
        all.insert(name.clone(), without_nul(value, scope, &path)?);
    }
    Ok(all)
}

fn limits(written: &Limits) -> stormglass_linux::Limits {
    let mut limits = stormglass_linux::Limits::default();
    let bytes = |mebibytes: Option<u32>, default| mebibytes.map_or(default, |count| u64::from(count) << 20);
    limits.threads = written.threads.unwrap_or(limits.threads);
    limits.memory = bytes(written.memory, limits.memory);
    limits.output = bytes(written.output, limits.output);
    limits.files = bytes(written.files, limits.files);
    limits.computing = written.computing.unwrap_or(limits.computing);
    limits
}
