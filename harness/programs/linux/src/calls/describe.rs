//! Calls as text: `openat(dirfd=AT_FDCWD, path="/data/log", flags=O_RDWR|O_CREAT, mode=0644) = 3</data/log>`.

mod names;

use std::net::SocketAddr;

use stormglass_core::time::Duration;
use stormglass_tracer::Memory;
use syscalls::Sysno;

use super::addresses::Address;
use super::call::Call;
use super::{Abort, Outcome, Pending, table};
use crate::descriptors::Object;
use crate::interface::Stream;
use crate::os::Os;
use crate::tasks::Id;

const LONGEST_PATH: usize = 4096;
/// How many arguments of a new program are shown.
const ARGUMENTS: u64 = 16;

/// A call before it is executed.
pub(super) struct Described {
    returns_descriptor: bool,
    /// The text up to the bytes that it transfers, their address, and the rest.
    parts: [String; 3],
}

/// A call that has not returned.
pub(crate) fn text(os: &Os, thread: Id, pending: &Pending) -> String {
    Described::new(os, thread, pending.number, pending.arguments).parts.concat()
}

pub(super) fn quoted(bytes: &[u8], most: usize) -> String {
    let more = if bytes.len() > most { "…" } else { "" };
    format!("\"{}{more}\"", bytes[..bytes.len().min(most)].escape_ascii())
}

impl Described {
    pub(super) fn new(os: &Os, thread: Id, number: u64, values: [u64; 6]) -> Described {
        let name = Sysno::new(number as usize);
        let (process, memory) = (os.tasks.thread(thread).process, os.tasks.thread(thread).real.memory());
        let arguments = Arguments { os, process, memory, values };
        let start = name.map_or_else(|| format!("call_{number}("), |name| format!("{name}("));
        let (mut parts, mut part) = ([start, String::new(), String::new()], 0);
        let entry = table::find(number);
        let signature = entry.and_then(|entry| entry.signature).unwrap_or("a:p b:p c:p");
        for (index, (label, kind)) in signature.split(' ').filter_map(|it| it.split_once(':')).enumerate() {
            parts[part] += &format!("{}{label}=", if index == 0 { "" } else { ", " });
            part += usize::from(kind == "bytes");
            parts[part] += &arguments.text(index, kind);
            part += usize::from(kind == "bytes");
        }
        parts[2].push(')');
        Described { returns_descriptor: entry.is_some_and(|entry| entry.returns_descriptor), parts }
    }

    pub(super) fn with_result(self, call: &Call<'_>, outcome: &Outcome) -> String {
        let result = match *outcome {
            Ok(value) if self.returns_descriptor => {
                format!(" = {}", descriptor(call.os, call.process, value as i32))
            }
            Ok(value @ ..0x1_0000_0000) => format!(" = {value}"),
            Ok(address) => format!(" = {address:#x}"),
            Err(Abort::Error(errno)) => format!(" = {errno:?} ({})", errno.desc()),
            Err(Abort::Blocked(_)) => " waits".to_owned(),
            Err(Abort::Restart) => " is interrupted".to_owned(),
            Err(_) => String::new(),
        };
        let [start, address, end] = &self.parts;
        format!(
            "{} {start}{}{end}{result}",
            call.thread,
            call.shown.as_ref().filter(|_| !address.is_empty()).unwrap_or(address)
        )
    }
}

struct Arguments<'a> {
    os: &'a Os,
    process: Id,
    memory: Memory,
    values: [u64; 6],
}

impl Arguments<'_> {
    /// An argument that cannot be read is shown as its address.
    fn text(&self, index: usize, kind: &str) -> String {
        let (value, memory) = (self.values[index], self.memory);
        let string = |address| Some(quoted(&memory.string(address, LONGEST_PATH).ok()?, LONGEST_PATH));
        let text = match kind {
            "fd" => Some(descriptor(self.os, self.process, value as i32)),
            "i" => Some((value as i32).to_string()),
            "n" => Some((value as i64).to_string()),
            "mode" => Some(format!("{:04o}", value as u16)),
            "s" => string(value),
            "strings" => {
                let pointers =
                    (0..ARGUMENTS).map_while(|index| memory.words(value.wrapping_add(8 * index)).ok());
                Some(format!("[{}]", pointers.map_while(|[it]| string(it)).collect::<Vec<_>>().join(", ")))
            }
            "time" => memory.words(value).ok().map(|[seconds, nanos]| {
                Duration::from_nanos(seconds.saturating_mul(1_000_000_000).saturating_add(nanos)).to_string()
            }),
            "address" => self.address(value, self.values[index + 1]),
            "option" => Some(names::option(self.values[index - 1] as i32, value as i32)),
            kind => names::of(kind, value as i32),
        };
        text.unwrap_or_else(|| if value == 0 { "NULL".to_owned() } else { format!("{value:#x}") })
    }

    fn address(&self, at: u64, len: u64) -> Option<String> {
        let mut address = Address(vec![0; (len as u32 as usize).min(128)]);
        self.memory.read(at, &mut address.0).ok()?;
        let (inet, unix) = (address.inet(true).map(|it| it.to_string()), address.unix());
        inet.or(unix.map(|name| quoted(name, LONGEST_PATH)))
            .ok()
            .or(names::of("family", address.family().ok()?))
    }
}

/// The number with what it refers to.
fn descriptor(os: &Os, process: Id, number: i32) -> String {
    let Some(file) = os.tasks.processes.get(&process).and_then(|it| it.descriptors.file(number).ok()) else {
        return if number == libc::AT_FDCWD { "AT_FDCWD".to_owned() } else { number.to_string() };
    };
    let open = os.files.get(file);
    let what = match (&open.object, open.inode) {
        (_, Some(ino)) => os.fs.path_of(ino).escape_ascii().to_string(),
        (&Object::Inet(socket), _) => {
            let protocol = match os.network.kind(socket) {
                libc::SOCK_STREAM => "TCP",
                libc::SOCK_DGRAM => "UDP",
                _ => "raw",
            };
            let peer = os.network.peer_address(socket).map(|peer| format!("→{peer}")).unwrap_or_default();
            let own = Some(os.network.local_address(socket)).filter(|own: &SocketAddr| own.port() != 0);
            format!("{protocol}{}{peer}", own.map(|own| format!(" {own}")).unwrap_or_default())
        }
        (Object::Pipe(pipe), _) => format!("pipe {pipe}"),
        (object, _) => match object {
            Object::Output(_, Stream::Out) => "stdout",
            Object::Output(_, Stream::Error) => "stderr",
            Object::Unix(_) => "local socket",
            Object::Epoll(_) => "epoll",
            Object::Counter { .. } => "eventfd",
            Object::Timer { .. } => "timerfd",
            Object::Signals(_) => "signalfd",
            Object::Watcher(_) => "inotify",
            Object::Process(_) => "pidfd",
            Object::Terminal(..) => "terminal",
            _ => "device",
        }
        .to_owned(),
    };
    format!("{number}<{what}>")
}
