//! Prepares a busy program for the visits of the supervisor, runs its threads on its carrier, and undoes the preparation.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::fmt;
use std::ops::Range;
use std::rc::Rc;

use libc::{MAP_ANONYMOUS, MAP_FIXED, MAP_FIXED_NOREPLACE, MAP_NORESERVE, MAP_PRIVATE, MAP_SHARED};
use libc::{PROT_EXEC, PROT_NONE, PROT_READ, PROT_WRITE};
use nix::errno::Errno;
use nix::sys::ptrace::{self, Options};

use super::regions::{CODE, Region};
use super::visitor::{Carrier, Visitor};
use super::{ZONE, heap, start};
use crate::arch::{self, TRAMPOLINE_LEN, TRAMPOLINES, TRAMPOLINES_LEN};
use crate::error::Error;
use crate::mappings::Mapping;
use crate::memory::Memory;
use crate::page::{PAGE, Tracer};
use crate::process::Status;
use crate::thread::Thread;

/// Rewriting an instruction costs about as much as this many stops, so it waits for as many.
const REWRITTEN_AFTER: u32 = 2;
/// `PKEY_DISABLE_ACCESS`.
const NO_ACCESS: u64 = 1;

/// What the memory of a process has of the supervisor.
#[derive(Clone, Default)]
pub(crate) struct Hosting {
    /// It is set while the memory is prepared.
    visitor: RefCell<Option<Rc<Visitor>>>,
    /// It has its highest value after the only attempt.
    stops: Cell<u32>,
    /// The stops of each instruction.
    sites: RefCell<BTreeMap<u64, u32>>,
    /// For each trampoline, the address of the instruction that now leads to it, and what that was.
    originals: RefCell<Vec<(u64, Vec<u8>)>>,
    /// Its code from files that it cannot change, once that is needed.
    fixed: RefCell<Option<Vec<Range<u64>>>>,
}

impl Hosting {
    pub(crate) fn is_prepared(&self) -> bool {
        self.visitor.borrow().is_some()
    }

    /// Counts a stop at an instruction, and returns how many it has had before.
    fn count(&self, site: u64) -> u32 {
        *self.sites.borrow_mut().entry(site).and_modify(|it| *it = it.saturating_add(1)).or_default()
    }

    /// The program makes this call. Each one that can bring new code stops it.
    pub(crate) fn note_call(&self, number: u64, arguments: &[u64; 6]) {
        let calls = [libc::SYS_mmap, libc::SYS_mprotect, libc::SYS_pkey_mprotect];
        if calls.contains(&(number as i64)) && arguments[2] as i32 & PROT_EXEC != 0 {
            self.fixed.take();
        }
    }

    /// A program may move or change the code that it has generated.
    fn is_fixed(&self, site: u64, memory: Memory) -> bool {
        let is_fixed = |it: &Mapping| it.inode != 0 && !it.is_shared && it.rights == PROT_READ | PROT_EXEC;
        let read = || memory.mappings().into_iter().filter(is_fixed).map(|it| it.addresses).collect();
        self.fixed.borrow_mut().get_or_insert_with(read).iter().any(|it| it.contains(&site))
    }

    /// Whether this address belongs to what the preparation adds.
    pub(crate) fn covers(address: u64) -> bool {
        ZONE.contains(&address) || arch::is_trampoline(address)
    }
}

impl fmt::Debug for Hosting {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Hosting").field("is_prepared", &self.is_prepared()).finish_non_exhaustive()
    }
}

impl Thread {
    /// Runs the thread to its next stop on the carrier of its process. `None` if that does not get visits.
    pub(crate) fn run_visited(&mut self, tracer: &Tracer) -> Result<Option<Status>, Error> {
        let Some(young) = tracer.visits_after else { return Ok(None) };
        let stops = self.hosting().stops.get();
        self.hosting().stops.set(if stops < young { stops + 1 } else { u32::MAX });
        if stops == young {
            self.prepare(tracer)?;
        }
        let Some(visitor) = self.hosting().visitor.borrow().clone() else { return Ok(None) };
        let Some(carrier) = self.carrier(tracer) else { return self.end_visits().map(|()| None) };
        let (mut words, mut vectors) = (self.registers().to_words(), self.take_vectors()?);
        let status = visitor.run(&carrier, &mut words, &mut vectors).ok_or(Error::Lost)?;
        if status != 0 {
            vectors.load(carrier.id)?;
        }
        *self.vectors.get_mut() = Some(vectors);
        self.registers_mut().set_words(&words);
        if status == 0 {
            return Ok(Some(
                self.registers_mut().take_trap(visitor.switch.spare.get()).map_or(Status::Call, Status::Trap),
            ));
        }
        let status = Status::of(status);
        let site = match status {
            Status::Call => self.registers().call_to_rewrite(),
            _ => {
                (status == Status::Signal(libc::SIGSEGV)).then(|| (self.registers().instruction_pointer(), 0))
            }
        };
        if let Some((site, number)) =
            site.filter(|&(site, _)| self.hosting().count(site) == young.min(REWRITTEN_AFTER))
        {
            let code = self.rewrite(site, number, visitor.switch.spare.as_ptr() as u64);
            return Ok(Some(code.filter(|_| status != Status::Call).map_or(status, Status::Trap)));
        }
        Ok(Some(status))
    }

    /// Removes the supervisor from the memory of its process, for good.
    pub(crate) fn end_visits(&self) -> Result<(), Error> {
        let (hosting, memory) = (self.hosting(), self.memory());
        hosting.stops.set(u32::MAX);
        if hosting.visitor.take().is_none() {
            return Ok(());
        }
        for (address, mut bytes) in hosting.originals.take() {
            // The program may have unloaded the code, or a breakpoint may have taken the first byte.
            if self.space().breakpoints.replace_original(address, &mut bytes[0])
                || arch::is_rewritten(memory, address)
            {
                memory.overwrite(address, &bytes).map_err(|_| Error::Lost)?;
            }
        }
        self.unmap_all(&areas())
    }

    fn carrier(&self, tracer: &Tracer) -> Option<Rc<Carrier>> {
        if self.own_carrier().get().is_none() {
            let id = self.child(libc::CLONE_THREAD | libc::CLONE_VM, tracer).ok()?.memory().0;
            // The last stop of a killed thread saves the registers of the supervisor.
            let options =
                Options::PTRACE_O_EXITKILL | Options::PTRACE_O_TRACESECCOMP | Options::PTRACE_O_TRACEEXIT;
            ptrace::setoptions(id, options).ok()?;
            _ = self.own_carrier().set(Rc::new(Carrier::new(id)));
        }
        self.own_carrier().get().cloned()
    }

    /// If anything is in the way, the program stays as it was.
    fn prepare(&self, tracer: &Tracer) -> Result<(), Error> {
        let Some(visitor) = Visitor::present() else { return Ok(()) };
        let areas = areas();
        for (index, &(start, len, rights)) in areas.iter().enumerate() {
            let flags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_FIXED_NOREPLACE;
            if self.call(libc::SYS_mmap, [start, len, rights as u64, flags as u64, 0, 0])?.is_err() {
                return self.unmap_all(&areas[..index]);
            }
        }
        if self.map_supervisor(&visitor, tracer).is_err() {
            return self.unmap_all(&areas);
        }
        self.hosting().visitor.replace(Some(visitor));
        Ok(())
    }

    fn map_supervisor(&self, visitor: &Visitor, tracer: &Tracer) -> Result<(), Error> {
        let failed = |errno| Error::Other("map the supervisor into a program", errno);
        // Where the processor has protection keys, the program can neither read nor write what has this one.
        let key = self.call(libc::SYS_pkey_alloc, [0, NO_ACCESS, 0, 0, 0, 0])?.ok();
        let protect = |start: u64, len: u64, rights: i32, key: Option<u64>| {
            let Some(key) = key else { return Ok(()) };
            self.call(libc::SYS_pkey_mprotect, [start, len, rights as u64, key, 0, 0])?
                .map(drop)
                .map_err(failed)
        };
        let map = |start: u64, len: u64, rights: i32, (file, offset): (&std::fs::File, u64)| {
            let arguments = [start, len, rights as u64, (MAP_SHARED | MAP_FIXED) as u64, 0, offset];
            self.map_file(arguments, file, rights & PROT_WRITE != 0, tracer)?.map_err(failed)?;
            protect(start, len, rights, key)
        };
        let map_region = |Region { addresses, rights, file }: &Region| {
            map(addresses.start, addresses.end - addresses.start, *rights, (file, 0))
        };
        let shared = CODE.as_ref().zip(heap::arena()).zip(start::variables());
        let ((code, heap), variables) = shared.ok_or(failed(Errno::ENOMEM))?;
        code.iter().chain([heap, variables]).try_for_each(map_region)?;
        Visitor::with_stack(map_region)?;
        map(std::ptr::from_ref(tracer.clock()) as u64, PAGE, PROT_READ | PROT_WRITE, (&tracer.pages, PAGE))?;
        let switch = (&raw const *visitor.switch) as u64;
        protect(switch, PAGE, PROT_READ | PROT_WRITE, key.map(|_| 0))?;
        let header = [switch, key.is_some().into()].map(u64::to_ne_bytes);
        self.memory().overwrite(arch::HEADER, header.as_flattened()).map_err(failed)
    }

    fn unmap_all(&self, areas: &[(u64, u64, i32)]) -> Result<(), Error> {
        areas
            .iter()
            .try_for_each(|&(start, len, _)| self.call(libc::SYS_munmap, [start, len, 0, 0, 0, 0]).map(drop))
    }

    /// Leads an instruction to the supervisor, if there is room for that. Returns the bytes with which it began.
    fn rewrite(&self, site: u64, number: u64, spare: u64) -> Option<[u8; 3]> {
        let (hosting, memory) = (self.hosting(), self.memory());
        let offset = (hosting.originals.borrow().len() as u64 + 1) * TRAMPOLINE_LEN;
        // If the program drops a page, all changes for one instruction must go with it.
        if offset >= TRAMPOLINES_LEN || site % PAGE < arch::AROUND.0 as u64 {
            return None;
        }
        let (start, len) = (site - arch::AROUND.0 as u64, arch::AROUND.1.min((PAGE - site % PAGE) as usize));
        let mut code = vec![0; arch::AROUND.0 + len];
        self.read_original(start, &mut code).ok()?;
        let first = *code[arch::AROUND.0..].first_chunk()?;
        let changes =
            TRAMPOLINES.iter().find_map(|it| arch::rewritten(site, &code, number, [it + offset, spare]))?;
        let &(address, ref bytes) = changes.last()?;
        let is_rewritten = memory.array(address) != Ok([arch::BREAK])
            && hosting.is_fixed(site, memory)
            && changes.iter().all(|(at, bytes)| memory.overwrite(*at, bytes).is_ok());
        let original = code[(address - start) as usize..][..bytes.len()].to_vec();
        hosting.originals.borrow_mut().extend(is_rewritten.then_some((address, original)));
        is_rewritten.then_some(first)
    }
}

/// The address, length and rights of what a prepared program has to leave to the supervisor.
fn areas() -> Vec<(u64, u64, i32)> {
    let trampolines = TRAMPOLINES.map(|start| (start, TRAMPOLINES_LEN, PROT_READ | PROT_EXEC));
    [(ZONE.start, ZONE.end - ZONE.start, PROT_NONE)].into_iter().chain(trampolines).collect()
}
