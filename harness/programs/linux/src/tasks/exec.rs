//! Starts programs. Each one gets a new real process, because everything that `exec` keeps is in this model.

use std::ffi::CString;
use std::rc::Rc;

use nix::errno::Errno;
use stormglass_tracer::{Error, Image};

use super::lifecycle::{continue_vfork_parent, remove_thread};
use super::namespace::OUTSIDE;
use super::signals::{ProcessSignals, ThreadSignals};
use super::{Family, Id, Process, Program, Thread};
use crate::calls::{Abort, MOST_DESCRIPTORS};
use crate::clock::Base;
use crate::credentials::Credentials;
use crate::descriptors::{self, Object, Table};
use crate::fs::{Device, Ino, Kind, ROOT};
use crate::interface::{Command, Failure, Job, Obstacle, Stream};
use crate::os::Os;
use crate::paths::{self, Follow};

/// How many scripts can name another script as their interpreter.
const MOST_SCRIPTS: usize = 5;
const UNLIMITED: u64 = u64::MAX;

/// A program that is stopped before its first instruction.
pub(crate) struct Loaded {
    real: stormglass_tracer::Thread,
    program: Program,
    name: Vec<u8>,
    credentials: Rc<Credentials>,
}

/// Loads the file `ino`, which the process has named `path`. A script loads its interpreter, relative to `folder`.
pub(crate) fn load(
    os: &mut Os,
    (process, folder): (Id, Ino),
    (path, mut ino): (&[u8], Ino),
    mut arguments: Vec<CString>,
    environment: &[CString],
) -> Result<Loaded, Abort> {
    let name = path.rsplit(|&byte| byte == b'/').next().unwrap_or(path).iter().copied().take(15).collect();
    let mut path = path.to_vec();
    for _ in 0..=MOST_SCRIPTS {
        if !matches!(os.fs.inode(ino).kind, Kind::File(_)) {
            return Err(Errno::EACCES.into());
        }
        os.fs.allows(ino, libc::X_OK)?;
        let Some(words) = interpreter(&os.fs.read(ino, 0, 256)?) else {
            let settings = os.tasks.processes.get(&process).map(|it| &it.settings);
            let may_gain = settings.is_none_or(|it| !it.contains_key(&libc::PR_SET_NO_NEW_PRIVS))
                && !os.config.host.user.gains_no_privileges;
            let (credentials, is_secure) = os.fs.credentials_for(ino, may_gain)?;
            let (real, loader) = load_binary(os, (process, ino), &credentials, &arguments, environment)?;
            let stack = real.registers().stack_pointer();
            let [count, arguments_address] = real.memory().words(stack)?;
            os.fs.hold(ino);
            let program = Program {
                file: ino,
                arguments,
                arguments_address,
                environment: environment.into(),
                shared: Vec::new(),
                auxiliary: stack + 8 * (count + environment.len() as u64 + 3),
                loader,
                libraries: Vec::new(),
                counted: Default::default(),
                work: Default::default(),
            };
            if is_secure {
                mark_secure(real.memory(), program.auxiliary)?;
            }
            return Ok(Loaded { real, program, name, credentials: Rc::new(credentials) });
        };
        let script = std::mem::replace(&mut path, words.first().ok_or(Errno::ENOEXEC)?.clone());
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        if words.last().is_some_and(|last| last.ends_with(b"\r")) {
            os.report.hinder(Obstacle::LineEnds(text(&script)));
        }
        let found = paths::walk(os, process, folder, &path, Follow::Yes).and_then(|it| it.existing());
        ino = found.inspect_err(|_| os.report.hinder(Obstacle::MissingFile(text(&path))))?;
        let words = words.into_iter().chain([script]).filter_map(|word| CString::new(word).ok());
        arguments.splice(..arguments.len().min(1), words);
    }
    Err(Errno::ELOOP.into())
}

/// Tells the loader of a program that it must distrust the environment. `auxiliary` is the address of its auxiliary vector.
fn mark_secure(memory: stormglass_tracer::Memory, mut auxiliary: u64) -> Result<(), Errno> {
    loop {
        match memory.words(auxiliary)? {
            [libc::AT_NULL] => return Ok(()),
            [libc::AT_SECURE] => return memory.write_words(auxiliary + 8, [1]),
            _ => auxiliary += 16,
        }
    }
}

/// The interpreter of a script, and its only argument if it has one. `None` if the bytes begin no script.
fn interpreter(start: &[u8]) -> Option<Vec<Vec<u8>>> {
    let line = start.strip_prefix(b"#!")?.split(|&byte| byte == b'\n' || byte == 0).next()?;
    let is_blank = |byte: &u8| matches!(byte, b' ' | b'\t');
    let trim = |text: &[u8]| {
        let (start, end) =
            (text.iter().position(|it| !is_blank(it))?, text.iter().rposition(|it| !is_blank(it))?);
        Some(text[start..=end].to_vec())
    };
    Some(trim(line).unwrap_or_default().splitn(2, is_blank).filter_map(trim).collect())
}

fn load_binary(
    os: &mut Os,
    (process, ino): (Id, Ino),
    Credentials { users, groups, .. }: &Credentials,
    arguments: &[CString],
    environment: &[CString],
) -> Result<(stormglass_tracer::Thread, Option<Ino>), Abort> {
    let file = os.fs.mappable(ino)?;
    let image = Image::of(&file).ok_or(Errno::ENOEXEC)?;
    let mut loader = None;
    if let Some(path) = image.interpreter() {
        let found = paths::walk(os, process, ROOT, path.as_os_str().as_encoded_bytes(), Follow::Yes);
        let found = found.and_then(|it| it.existing()).and_then(|ino| Ok((ino, os.fs.mappable(ino)?)));
        loader =
            Some(found.inspect_err(|_| os.report.hinder(Obstacle::MissingFile(path.display().to_string())))?);
    }
    let random = os.random_bytes(16).try_into().expect("sixteen bytes were drawn");
    let program = stormglass_tracer::Program { file: &file, image: &image, arguments, environment, random };
    let (loader, loader_file) = loader.unzip();
    match os.tracer.spawn_as(&program, loader_file.as_deref(), [users[0], users[1], groups[0], groups[1]]) {
        Ok(real) => Ok((real, loader)),
        Err(Error::Exec(errno)) => Err(errno.into()),
        Err(error) => Err(error.into()),
    }
}

/// Replaces the program of the process that a thread belongs to.
pub(crate) fn replace_program(os: &mut Os, caller: Id, loaded: Loaded) {
    let id = os.tasks.thread(caller).process;
    let (signals, scheduling) =
        (os.tasks.thread(caller).signals.after_exec(), os.tasks.thread(caller).scheduling);
    for thread in os.tasks.threads_of(id) {
        remove_thread(os, thread);
    }
    os.tasks.threads.insert(id, Thread { scheduling, ..Thread::new(loaded.real, id, signals, loaded.name) });
    let process = os.tasks.process_mut(id);
    process.credentials = loaded.credentials;
    let old = std::mem::replace(&mut process.program, loaded.program);
    process.signals.exec();
    for file in process.descriptors.take_where(|_, descriptor| descriptor.closes_on_exec) {
        descriptors::close(os, id, file);
    }
    os.fs.release(old.file);
    continue_vfork_parent(os, id);
}

/// Starts the first process of a job, in a session of its own.
pub(crate) fn start_job(os: &mut Os, command: &Command) -> Result<Job, Failure> {
    let folder =
        paths::walk(os, OUTSIDE, ROOT, command.folder.as_bytes(), Follow::Yes).and_then(|it| it.existing());
    let folder = folder.ok().filter(|&ino| os.fs.inode(ino).is_folder());
    let folder = folder.ok_or_else(|| Failure::new(format!("there is no folder {}", command.folder)))?;
    os.report.obstacles.retain(|old| !matches!(old, Obstacle::MissingFile(_)));
    let loaded = load_command(os, folder, command).map_err(|abort| match abort {
        Abort::Failed(failure) => failure,
        Abort::Error(Errno::ENOENT) if let Some(Obstacle::MissingFile(path)) = os.report.obstacles.back() => {
            let why = match path.ends_with('\r') {
                true => "its lines end with CRLF; save it with LF".to_owned(),
                false => format!("it needs {path}, which does not exist; add its package"),
            };
            Failure::new(format!("cannot start {}: {why}", command.path))
        }
        Abort::Error(errno) => Failure::new(format!("cannot start {}: {}", command.path, errno.desc())),
        other => unreachable!("loading a program has ended with {other:?}"),
    })?;
    let id = os.tasks.new_id();
    let job = Job(id);
    let input = match command.has_input {
        true => {
            let [reader, writer] = os.files.open_pipe(0);
            os.tasks.inputs.insert(job, writer);
            reader
        }
        false => os.files.open(Object::Device(Device::Null), libc::O_RDONLY, None),
    };
    let mut descriptors = Table::default();
    descriptors.set(0, input, false);
    for (number, stream) in [(1, Stream::Out), (2, Stream::Error)] {
        descriptors.set(number, os.files.open(Object::Output(job, stream), libc::O_WRONLY, None), false);
    }
    let mut limits = [[UNLIMITED; 2]; 16];
    limits[libc::RLIMIT_STACK as usize] = [8 << 20, UNLIMITED];
    limits[libc::RLIMIT_CORE as usize] = [0, UNLIMITED];
    limits[libc::RLIMIT_MEMLOCK as usize] = os.config.host.locked_memory.unwrap_or([UNLIMITED; 2]);
    limits[libc::RLIMIT_NOFILE as usize] = os
        .config
        .host
        .open_files
        .unwrap_or([if os.config.host.image.is_some() { MOST_DESCRIPTORS } else { 1024 }, MOST_DESCRIPTORS]);
    os.fs.hold(folder);
    os.fs.hold(ROOT);
    let process = Process {
        family: Family {
            job,
            parent: os.tasks.parent_of_command(id),
            group: id,
            session: id,
            exit_signal: libc::SIGCHLD,
            orphan_signal: 0,
            adopts_orphans: false,
        },
        program: loaded.program,
        descriptors,
        credentials: loaded.credentials,
        root: ROOT,
        folder,
        umask: 0o022,
        limits,
        signals: ProcessSignals::default(),
        is_stopped: false,
        unreported: None,
        started: os.clock.read(Base::Monotonic),
        time: 0,
        children_time: 0,
        settings: os
            .config
            .host
            .user
            .gains_no_privileges
            .then_some((libc::PR_SET_NO_NEW_PRIVS, 1))
            .into_iter()
            .collect(),
    };
    os.tasks.processes.insert(id, process);
    os.tasks.threads.insert(id, Thread::new(loaded.real, id, ThreadSignals::default(), loaded.name));
    Ok(job)
}

fn load_command(os: &mut Os, folder: Ino, command: &Command) -> Result<Loaded, Abort> {
    let string = |text: String| CString::new(text).map_err(|_| Errno::EINVAL);
    let arguments = command.arguments.iter().cloned().map(string).collect::<Result<_, _>>()?;
    let environment = command.environment.iter().map(|(name, value)| string(format!("{name}={value}")));
    let environment: Vec<CString> = environment.collect::<Result<_, _>>()?;
    let path = in_path(os, folder, command).unwrap_or_else(|| command.path.clone());
    let ino = paths::walk(os, OUTSIDE, folder, path.as_bytes(), Follow::Yes)?.existing()?;
    load(os, (OUTSIDE, folder), (path.as_bytes(), ino), arguments, &environment)
}

/// In a container, a name without `/` is looked up in the `PATH` of the command.
fn in_path(os: &mut Os, folder: Ino, command: &Command) -> Option<String> {
    let is_name = os.config.host.image.is_some() && !command.path.contains('/');
    let (_, search) = command.environment.iter().find(|(name, _)| is_name && name == "PATH")?;
    search.split(':').map(|above| format!("{above}/{}", command.path)).find(|path| {
        let found =
            paths::walk(os, OUTSIDE, folder, path.as_bytes(), Follow::Yes).ok().and_then(|it| it.file);
        found.is_some_and(|ino| !os.fs.inode(ino).is_folder() && os.fs.allows(ino, libc::X_OK).is_ok())
    })
}
