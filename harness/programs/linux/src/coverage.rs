//! Notes which code the programs reach, and how long they are willing to wait. None of this changes the run or takes virtual time.
//!
//! Each function of an executable has a breakpoint until the run has reached it. Libraries, interpreters and the small tools of the operating
//! system have none. A program with the instrumentation of Antithesis also reports its edges.

use stormglass_core::reach::{Indexes, Inside};
use stormglass_core::time::Duration;
use stormglass_tracer::arch::{MOST_EDGES, TELL_EDGE, TELL_GUARDS, TELL_MODULE};
use stormglass_tracer::{Functions, Purpose};

use crate::clock::{MILLISECOND, Nanos, SECOND};
use crate::interface::Failure;
use crate::os::Os;
use crate::tasks::{Id, stacks};

/// Their functions say nothing about the programs that they run. A version may follow the name.
const INTERPRETERS: [&str; 14] = [
    "python", "java", "node", "ruby", "perl", "php", "lua", "beam.smp", "dotnet", "bash", "dash", "busybox",
    "gawk", "mawk",
];
/// An executable in one of these folders is a small tool if it has fewer functions, and is no server.
const TOOLS: ([&str; 4], usize) = (["/bin/", "/sbin/", "/usr/bin/", "/usr/sbin/"], 1_000);
/// Other limits of waits are no timers of a protocol.
const WAITS: std::ops::RangeInclusive<Nanos> = 10 * MILLISECOND..=3_600 * SECOND;

/// What is counted, and how many there are.
type Name = (String, u32);

/// What a machine has seen.
#[derive(Clone, Debug, Default)]
pub(crate) struct Seen {
    /// All that it knows of the run.
    known: Inside,
    /// What it has not told yet.
    pub(crate) new: Inside,
    pub(crate) is_off: bool,
}

/// What is counted in one process.
#[derive(Clone, Debug, Default)]
pub(crate) struct Counted {
    has_begun: bool,
    functions: Option<(Name, Functions)>,
    /// The modules with instrumentation, each with the number of its first edge.
    edges: Vec<(Name, u32)>,
}

impl Seen {
    /// `None` turns the coverage of functions off.
    pub(crate) fn new(known: Option<Inside>) -> Seen {
        Seen { is_off: known.is_none(), known: known.unwrap_or_default(), new: Inside::default() }
    }

    fn reach(&mut self, name: &Name, index: usize) {
        if self.known.code.entry(name.clone()).or_default().insert(index) {
            self.new.code.entry(name.clone()).or_default().insert(index);
        }
    }

    /// A program begins a wait with this limit. Only a round number is likely to be one of its settings: the others are what is left of one.
    pub(crate) fn note_wait(&mut self, limit: Nanos) {
        if !WAITS.contains(&limit) {
            return;
        }
        let step = Nanos::pow(10, limit.ilog10()) / 2;
        let round = (limit + step / 2) / step * step;
        let wait = Duration::from_nanos(round as u64);
        if (limit - round).abs() <= round / 500 && self.known.waits.insert(wait) {
            self.new.waits.insert(wait);
        }
    }
}

/// A thread is about to compute. If its program is new, it gets its breakpoints.
pub(crate) fn prepare(os: &mut Os, id: Id) -> Result<(), Failure> {
    let process = os.tasks.thread(id).process;
    if os.seen.is_off || std::mem::replace(&mut os.tasks.process_mut(process).program.counted.has_begun, true)
    {
        return Ok(());
    }
    let path = os.fs.path_text(os.tasks.process(process).program.file);
    let stem =
        path.rsplit('/').next().unwrap_or_default().trim_end_matches(|it: char| it == '.' || it.is_numeric());
    let Some(module) = (!INTERPRETERS.contains(&stem)).then(|| stacks::executable(os, id)).flatten() else {
        return Ok(());
    };
    let functions = module.functions();
    let total = functions.all().len();
    if total == 0
        || module.is_opaque()
        || total < TOOLS.1 && TOOLS.0.iter().any(|folder| path.starts_with(folder)) && !module.can_listen()
    {
        return Ok(());
    }
    let name = (format!("functions of {}", module.name.replace(char::is_control, "?")), total as u32);
    let unreached = entries(&functions, os.seen.known.code.get(&name), false);
    os.tasks.thread(id).real.add_breakpoints(&unreached, Purpose::Coverage)?;
    os.tasks.process_mut(process).program.counted.functions = Some((name, functions));
    Ok(())
}

/// A thread has computed.
pub(crate) fn collect(os: &mut Os, id: Id) {
    let Some((name, functions)) = &os.tasks.process_of(id).program.counted.functions else { return };
    for address in os.tasks.thread(id).real.take_reached() {
        functions.index_at(address).into_iter().for_each(|index| os.seen.reach(name, index));
    }
}

/// A thread is about to copy its process. The child need not stop at what its earlier siblings have reached.
pub(crate) fn before_fork(os: &Os, id: Id) -> Result<(), Failure> {
    let Some((name, functions)) = &os.tasks.process_of(id).program.counted.functions else { return Ok(()) };
    let reached = entries(functions, os.seen.known.code.get(name), true);
    Ok(os.tasks.thread(id).real.remove_breakpoints(&reached, Purpose::Coverage)?)
}

fn entries(functions: &Functions, reached: Option<&Indexes>, are_reached: bool) -> Vec<u64> {
    let is_wanted = |(index, _): &(usize, _)| reached.is_some_and(|it| it.contains(*index)) == are_reached;
    functions.all().iter().enumerate().filter(is_wanted).map(|(_, it)| functions.entry(it)).collect()
}

/// Executes a call of the instrumentation, and returns its result. `None` if it is another call.
pub(crate) fn execute(os: &mut Os, id: Id, number: u64, [first, second, ..]: [u64; 6]) -> Option<u64> {
    let number =
        u16::try_from(number).ok().filter(|it| [TELL_MODULE, TELL_GUARDS, TELL_EDGE].contains(it))?;
    let (memory, process) = (os.tasks.thread(id).real.memory(), os.tasks.thread(id).process);
    let program = &mut os.tasks.process_mut(process).program;
    let (name, count) = match number {
        TELL_MODULE => {
            let path = memory.string(second, 4096).unwrap_or_default();
            let path = String::from_utf8_lossy(&path);
            (path.rsplit('/').next().unwrap_or_default().trim_end_matches(".sym.tsv").to_owned(), first)
        }
        // A module can report its guards more than once.
        TELL_GUARDS if memory.array(first) != Ok([0; 4]) => return Some(0),
        TELL_GUARDS => (program.name(), second.saturating_sub(first) / 4),
        _ => {
            if let Some((name, start)) =
                program.counted.edges.iter().rfind(|(_, start)| u64::from(*start) <= first)
            {
                // Some SDKs count from 1.
                os.seen.reach(name, ((first - u64::from(*start)) % u64::from(name.1)) as usize);
            }
            return Some(0);
        }
    };
    let start = program.counted.edges.last().map_or(1, |((_, count), start)| start + count + 1);
    let Some(count) = u32::try_from(count).ok().filter(|&it| it > 0 && it < MOST_EDGES - start) else {
        return Some(0);
    };
    if number == TELL_GUARDS {
        _ = memory.write(first, &Vec::from_iter((start..start + count).flat_map(u32::to_ne_bytes)));
    }
    program.counted.edges.push(((format!("edges of {}", name.replace(char::is_control, "?")), count), start));
    Some(start.into())
}
