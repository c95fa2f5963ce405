//! The breakpoints in the code of a process. Each is hit at the same point of every run, and needs no privilege.
//!
//! | purpose | when a thread hits it |
//! |---|---|
//! | coverage | It is noted and removed. The thread goes on, so the run is the same as without it. |
//! | preemption | The thread stops with [`Stop::Yield`](crate::Stop::Yield) before the instruction, and passes it when it continues. |
//! | race | The thread stops in the same way, and the breakpoint is removed. |
//! | watch | It is noted with the first argument of its function, and stays. The run is the same as without it. |
//! | busy wait | The same, but it is back in place after that one instruction. |
//! | debugger | The debugger learns of it first. |

use std::fs::File;
use std::ops::Range;
use std::os::unix::fs::FileExt;

use crate::arch::{BREAK, LOCK};
use crate::error::Error;
use crate::memory::Memory;
use crate::page::PAGE;
use crate::sites::{Site, Sites};
use crate::thread::Thread;

/// Why a breakpoint is there. One address can have all of them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    Coverage = 1,
    Preemption = 2,
    Debugger = 4,
    Race = 16,
    Watch = 32,
}

/// The further purpose of a breakpoint in a busy wait.
const BUSY_WAIT: u8 = 8;
/// At most this much code is changed with one call.
const BATCH: u64 = 32 * PAGE;

#[derive(Clone, Debug, Default)]
pub(crate) struct Breakpoints {
    sites: Sites,
    /// A breakpoint for preemption that a thread is passing. It returns at the next call or preemption, which saves a single step.
    lifted: Option<u64>,
    reached: Vec<u64>,
    watched: Vec<[u64; 2]>,
    /// Which breakpoints for preemption the owner has set.
    version: u64,
}

impl Breakpoints {
    /// The addresses are in order.
    fn add(&mut self, memory: Memory, addresses: &[u64], purpose: u8) -> Result<(), Error> {
        let (mut new, mut present) = (Vec::new(), Vec::new());
        let result = edit(memory, addresses, &mut |address, byte| match *byte {
            BREAK => present.push(address),
            _ => new.push(Site { address, byte: std::mem::replace(byte, BREAK), purposes: purpose }),
        });
        // Without a site, the program has a breakpoint of its own there.
        self.sites
            .change(&present, &mut |site| site.purposes |= if site.purposes == 0 { 0 } else { purpose });
        self.sites.insert(&new);
        result
    }

    /// The addresses are in order.
    fn remove(&mut self, memory: Memory, addresses: &[u64], purpose: u8) -> Result<(), Error> {
        let mut unused = Vec::new();
        self.sites.change(addresses, &mut |site| {
            if site.purposes == purpose {
                unused.push(*site);
            }
            site.purposes &= !purpose;
        });
        if unused.len() > 1 {
            // The program may have unloaded a library, and keep data in its place.
            let mut code = memory.mappings();
            code.retain(|mapping| mapping.rights & libc::PROT_EXEC != 0);
            unused.retain(|site| code.iter().any(|mapping| mapping.addresses.contains(&site.address)));
        }
        let mut originals = unused.iter();
        edit(memory, &Vec::from_iter(unused.iter().map(|site| site.address)), &mut |address, byte| {
            if let Some(site) = originals.find(|site| site.address == address).filter(|_| *byte == BREAK) {
                *byte = site.byte;
            }
        })
    }

    pub(crate) fn has(&self, address: u64, purpose: Purpose) -> bool {
        self.sites.get(address).is_some_and(|site| site.purposes & purpose as u8 != 0)
    }

    fn is_busy_wait(&self, address: u64) -> bool {
        self.sites.get(address).is_some_and(|site| site.purposes & BUSY_WAIT != 0)
    }

    /// Whether the tracer has a breakpoint here that the program must not notice.
    pub(crate) fn is_hidden(&self, address: u64) -> bool {
        self.sites.get(address).is_some() && !self.has(address, Purpose::Debugger)
    }

    fn original(&self, address: u64) -> u8 {
        self.sites.get(address).expect("a breakpoint is there").byte
    }

    /// Takes the byte that is to be at this address if a breakpoint is there, and leaves that of the breakpoint in its place.
    pub(crate) fn replace_original(&mut self, address: u64, byte: &mut u8) -> bool {
        let has_breakpoint = self.sites.get(address).is_some();
        if has_breakpoint {
            self.sites.change(&[address], &mut |site| site.byte = std::mem::replace(byte, BREAK));
        }
        has_breakpoint
    }

    /// Other code has been mapped here.
    pub(crate) fn forget(&mut self, addresses: &Range<u64>) {
        self.sites.forget(addresses);
        self.lifted.take_if(|address| addresses.contains(address));
    }
}

impl Thread {
    /// Sets breakpoints in its process, at the starts of instructions. The addresses are in order.
    #[doc(hidden)]
    pub fn add_breakpoints(&self, addresses: &[u64], purpose: Purpose) -> Result<(), Error> {
        self.space().breakpoints.add(self.memory(), addresses, purpose as u8)
    }

    #[doc(hidden)]
    pub fn remove_breakpoints(&self, addresses: &[u64], purpose: Purpose) -> Result<(), Error> {
        self.space().breakpoints.remove(self.memory(), addresses, purpose as u8)
    }

    /// Replaces all breakpoints for preemption in its process, and remembers a number for the new ones.
    #[doc(hidden)]
    pub fn replace_preemptions(&self, addresses: &[u64], version: u64) -> Result<(), Error> {
        let (memory, breakpoints) = (self.memory(), &mut self.space().breakpoints);
        let old = breakpoints
            .sites
            .within(&(0..u64::MAX))
            .filter(|site| site.purposes & Purpose::Preemption as u8 != 0);
        let old: Vec<u64> = old.map(|site| site.address).collect();
        (breakpoints.lifted, breakpoints.version) = (None, version);
        breakpoints.remove(memory, &old, Purpose::Preemption as u8)?;
        breakpoints.add(memory, addresses, Purpose::Preemption as u8)
    }

    /// Sets or removes the breakpoint of a busy wait in its process.
    #[doc(hidden)]
    pub fn mark_busy_wait(&self, address: u64, is_marked: bool) -> Result<(), Error> {
        let change = if is_marked { Breakpoints::add } else { Breakpoints::remove };
        change(&mut self.space().breakpoints, self.memory(), &[address], BUSY_WAIT)
    }

    /// The breakpoint of a busy wait that has stopped it.
    #[doc(hidden)]
    #[must_use]
    pub fn busy_wait(&self) -> Option<u64> {
        self.preempted_at.filter(|&address| self.space().breakpoints.is_busy_wait(address))
    }

    /// That number, or 0.
    #[doc(hidden)]
    #[must_use]
    pub fn preemptions_version(&self) -> u64 {
        self.space().breakpoints.version
    }

    /// The addresses of the breakpoints for coverage that its process has hit since the last call.
    #[doc(hidden)]
    #[must_use]
    pub fn take_reached(&self) -> Vec<u64> {
        std::mem::take(&mut self.space().breakpoints.reached)
    }

    /// The watched functions that its process has entered since the last call, each with its first argument.
    #[must_use]
    pub fn take_watched(&self) -> Vec<[u64; 2]> {
        std::mem::take(&mut self.space().breakpoints.watched)
    }

    /// Reads memory as it would be without breakpoints.
    #[doc(hidden)]
    pub fn read_original(&self, address: u64, buffer: &mut [u8]) -> Result<(), nix::errno::Errno> {
        self.memory().read(address, buffer)?;
        for site in self.space().breakpoints.sites.within(&(address..address + buffer.len() as u64)) {
            buffer[(site.address - address) as usize] = site.byte;
        }
        Ok(())
    }

    /// The thread has come to the next instruction. Returns whether it is preempted there.
    pub(crate) fn meet_breakpoint(&mut self) -> Result<bool, Error> {
        let address = self.registers().instruction_pointer();
        if self.space().breakpoints.has(address, Purpose::Coverage) {
            self.space().breakpoints.reached.push(address);
            self.remove_breakpoints(&[address], Purpose::Coverage)?;
        }
        let is_busy_wait = self.space().breakpoints.is_busy_wait(address);
        let is_race = self.space().breakpoints.has(address, Purpose::Race);
        if is_race {
            self.remove_breakpoints(&[address], Purpose::Race)?;
        }
        let is_preempted =
            is_busy_wait || is_race || self.space().breakpoints.has(address, Purpose::Preemption);
        if is_preempted {
            self.preempted_at = Some(address);
            self.restore_lifted()?;
        } else if self.space().breakpoints.has(address, Purpose::Watch) {
            let argument = self.registers().first_argument();
            self.space().breakpoints.watched.push([address, argument]);
            self.step_over(address)?;
        }
        Ok(is_preempted)
    }

    /// Lets a preempted thread execute its instruction. Returns whether it was preempted.
    pub(crate) fn pass_breakpoint(&mut self) -> Result<bool, Error> {
        let here = self.registers().instruction_pointer();
        if self.busy_wait() == Some(here) {
            self.preempted_at = None;
            return self.step_over(here).map(|()| true);
        }
        // The handler of a signal may come first. The thread then hits the breakpoint again.
        if self.preempted_at.take() != Some(here) || !self.space().breakpoints.has(here, Purpose::Preemption)
        {
            return Ok(false);
        }
        if self.space().breakpoints.original(here) == LOCK {
            // No other thread runs, so the instruction is atomic without its prefix.
            self.registers_mut().jump(here + 1);
        } else {
            self.restore_lifted()?;
            self.space().breakpoints.lifted = Some(here);
            self.remove_breakpoints(&[here], Purpose::Preemption)?;
        }
        Ok(true)
    }

    /// Executes the instruction under a breakpoint that stays.
    fn step_over(&mut self, address: u64) -> Result<(), Error> {
        let original = self.space().breakpoints.original(address);
        _ = self.memory().change_byte(address, |byte| *byte = original);
        let succeeds = self.step()?;
        _ = self.memory().change_byte(address, |byte| *byte = BREAK);
        // The instruction must fail again without the breakpoint, so that the program gets its signal.
        if succeeds { Ok(()) } else { self.mark_busy_wait(address, false) }
    }

    /// Call this only at a point that is the same in every run.
    pub(crate) fn restore_lifted(&self) -> Result<(), Error> {
        let lifted = self.space().breakpoints.lifted.take();
        self.add_breakpoints(lifted.as_slice(), Purpose::Preemption)
    }
}

/// Changes single bytes of code, whose addresses are in order. Those that are not mapped are left out.
fn edit(memory: Memory, addresses: &[u64], change: &mut dyn FnMut(u64, &mut u8)) -> Result<(), Error> {
    const WHAT: &str = "set breakpoints in a program";
    match *addresses {
        [] => {}
        [address] => _ = memory.change_byte(address, |byte| change(address, byte)),
        _ => {
            let file = File::options().read(true).write(true).open(format!("/proc/{}/mem", memory.0));
            let (file, mut bytes) = (file.map_err(Error::io(WHAT))?, Vec::new());
            // Each page that is written becomes a copy, so only neighbours are written together.
            for near in
                addresses.chunk_by(|one, next| next / PAGE - one / PAGE <= 1 && one / BATCH == next / BATCH)
            {
                bytes.resize((near[near.len() - 1] - near[0]) as usize + 1, 0);
                let len = file.read_at(&mut bytes, near[0]).unwrap_or(0);
                let mapped = near.iter().take_while(|&&at| at - near[0] < len as u64);
                mapped.for_each(|&at| change(at, &mut bytes[(at - near[0]) as usize]));
                file.write_all_at(&bytes[..len], near[0]).map_err(Error::io(WHAT))?;
            }
        }
    }
    Ok(())
}
