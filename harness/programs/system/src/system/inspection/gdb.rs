//! Serves the remote protocol of gdb.
//!
//! ```text
//!  gdb ──bytes──▶ reader ──▶ this thread, with the protocol ──orders──▶ the thread of the run
//!                                   ▲──────────────── halts ─────────────────┘
//! ```
//!
//! The run has a thread of its own, because a breakpoint halts it deep inside a step.

mod target;

use std::io::{self, Read, Write};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::thread;

use gdbstub::conn::Connection;
use gdbstub::stub::GdbStub;
use gdbstub::stub::state_machine::GdbStubStateMachine as State;
use stormglass_core::id::NodeId;
use stormglass_linux::{Debuggee, Halt};

use super::Inspection;
use target::{Order, Target};

const STACK: usize = 64 << 20;
/// A packet of this size reads files fast enough.
const PACKET: usize = 1 << 16;
const SHELLS: [&str; 4] = ["sh", "bash", "dash", "ash"];

enum Event {
    Byte(u8),
    Closed,
    Halted(Halt),
    /// The run or the process is gone, for this reason.
    Over(String),
}

/// What the thread of the run looks at between its steps.
#[derive(Default)]
struct Flags {
    must_halt: AtomicBool,
    must_end: AtomicBool,
}

type Connect<'c, 'o> = &'c mut dyn FnMut() -> Result<super::Connection<'o>, String>;

pub(super) fn serve(
    inspection: &Inspection<'_>,
    place: (NodeId, Option<&str>),
    connect: Connect<'_, '_>,
    tell: &dyn Fn(&str),
) -> Result<(), String> {
    let ((sender, events), (orders, ordered), flags) = (channel(), channel(), Arc::new(Flags::default()));
    thread::scope(|scope| {
        let (to_protocol, shared) = (sender.clone(), flags.clone());
        let run = move || {
            let why = run(inspection, place, (&to_protocol, ordered), &shared).unwrap_or_else(|error| error);
            _ = to_protocol.send(Event::Over(why));
        };
        thread::Builder::new()
            .stack_size(STACK)
            .spawn_scoped(scope, run)
            .map_err(|error| error.to_string())?;
        let mut target = Target::new(orders);
        let result = match events.recv() {
            Ok(Event::Over(why)) => Err(why),
            _ => connect().and_then(|(input, output)| {
                thread::spawn(move || read(input, &sender));
                talk(&mut target, Output(io::BufWriter::new(output)), (&events, &flags), tell)
            }),
        };
        flags.must_end.store(true, Ordering::Relaxed);
        result
    })
}

fn read(input: Box<dyn Read + Send>, sender: &Sender<Event>) {
    _ = io::BufReader::new(input)
        .bytes()
        .map_while(Result::ok)
        .try_for_each(|it| sender.send(Event::Byte(it)));
    _ = sender.send(Event::Closed);
}

/// Runs to the moment, and from there on as the debugger says. Returns why that has ended.
fn run(
    inspection: &Inspection<'_>,
    (node, wanted): (NodeId, Option<&str>),
    (events, orders): (&Sender<Event>, Receiver<Order>),
    flags: &Flags,
) -> Result<String, String> {
    let mut run = inspection.run(&[node])?;
    let (machine, events) = (run.machine(node)?, events.clone());
    let process = choose(&machine.processes(), wanted).map_err(|error| format!("on {node}, {error}"))?;
    machine.debug(process, move |process: &mut Debuggee<'_>, why| {
        _ = events.send(Event::Halted(why));
        loop {
            match orders.recv() {
                Ok(Order::Do(work)) => work(process),
                Ok(Order::Continue) => return,
                Err(_) => return process.detach(),
            }
        }
    });
    machine.halt();
    while !flags.must_end.load(Ordering::Relaxed) && run.step() {
        let now = run.simulation.now();
        match run.machine(node).ok().filter(|machine| machine.is_debugged()) {
            Some(machine) if flags.must_halt.swap(false, Ordering::Relaxed) => machine.halt(),
            Some(_) => {}
            None => return Ok(format!("the process has ended at {now}")),
        }
    }
    Ok(format!("the run has ended at {}", run.simulation.now()))
}

fn choose(processes: &[(i32, String)], wanted: Option<&str>) -> Result<i32, String> {
    let found = match wanted {
        Some(wanted) => processes.iter().find(|(id, name)| name == wanted || id.to_string() == wanted),
        None => processes.iter().find(|(_, name)| !SHELLS.contains(&&name[..])).or(processes.first()),
    };
    found.map(|(id, _)| *id).ok_or_else(|| {
        let all: Vec<String> =
            processes.iter().map(|(id, name)| format!("{id} ({})", name.escape_debug())).collect();
        match wanted.filter(|_| !all.is_empty()) {
            Some(wanted) => format!("no process is `{wanted}`; the processes are {}", all.join(", ")),
            None => "no process runs at that time".to_owned(),
        }
    })
}

fn talk(
    target: &mut Target,
    output: Output<'_>,
    (events, flags): (&Receiver<Event>, &Flags),
    tell: &dyn Fn(&str),
) -> Result<(), String> {
    let stub =
        GdbStub::builder(output).packet_buffer_size(PACKET).build().map_err(|error| error.to_string())?;
    let mut state = stub.run_state_machine(target);
    loop {
        state = match state.map_err(|error| format!("the talk with gdb has failed: {error}"))? {
            State::Disconnected(_) => return Ok(()),
            State::CtrlCInterrupt(stub) => {
                flags.must_halt.store(true, Ordering::Relaxed);
                stub.interrupt_handled(target, None::<target::Reason>)
            }
            State::Idle(stub) => match events.recv() {
                Ok(Event::Byte(byte)) => stub.incoming_data(target, byte),
                _ => return Ok(()),
            },
            State::Running(stub) => match events.recv() {
                Ok(Event::Byte(byte)) => stub.incoming_data(target, byte),
                Ok(Event::Halted(why)) => {
                    flags.must_halt.store(false, Ordering::Relaxed);
                    let reason = target.reason(why);
                    stub.report_stop(target, reason)
                }
                Ok(Event::Over(why)) => {
                    tell(&why);
                    stub.report_stop(target, target::KILLED)
                }
                Ok(Event::Closed) | Err(_) => return Ok(()),
            },
        };
    }
}

struct Output<'o>(io::BufWriter<Box<dyn Write + 'o>>);

impl Connection for Output<'_> {
    type Error = io::Error;

    fn write(&mut self, byte: u8) -> io::Result<()> {
        self.0.write_all(&[byte])
    }

    fn flush(&mut self) -> io::Result<()> {
        self.0.flush()
    }
}
