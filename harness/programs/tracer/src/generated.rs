//! Sets traps in the first code that a process generates, which is where a runtime such as the JVM asks for the processor.
//!
//! While memory is watched, each of its pages can be written or executed, but not both. A page gets its traps when it is executed, and
//! loses them when it is written. After a number of such changes the memory gets the rights that the program has asked for.

use std::collections::BTreeMap;
use std::ops::Range;

use libc::{PROT_EXEC, PROT_READ, PROT_WRITE};

use crate::arch;
use crate::error::Error;
use crate::mappings::Mapping;
use crate::page::PAGE;
use crate::thread::{Fault, Thread};

/// How often pages of one process change between writing and executing.
const MOST_CHANGES: u32 = 48;
/// `SEGV_ACCERR`.
const FORBIDDEN: i32 = 2;

#[derive(Clone, Debug, Default)]
pub(crate) struct Generated {
    /// The watched memory, with the rights that the program has asked for.
    watched: Vec<(Range<u64>, i32)>,
    /// The watched pages that can be executed, with the addresses and the first bytes of their trapping instructions.
    executable: BTreeMap<u64, Vec<(u64, u8)>>,
    changes: u32,
}

impl Thread {
    /// Executes an `mmap` of new private memory, or an `mprotect`, that asks for the right to execute.
    #[doc(hidden)]
    pub fn allow_code(
        &mut self,
        number: i64,
        mut arguments: [u64; 6],
    ) -> Result<Result<u64, nix::errno::Errno>, Error> {
        self.make_room_at(arguments[0])?;
        let (len, rights) = (arguments[1], arguments[2] as i32);
        let watches =
            self.generated().changes < MOST_CHANGES && rights & !PROT_WRITE == PROT_READ | PROT_EXEC;
        if watches {
            arguments[2] &= !(PROT_EXEC as u64);
        }
        let result = self.call(number, arguments)?;
        let Ok(mapped) = result else { return Ok(result) };
        let start = if number == libc::SYS_mmap { mapped } else { arguments[0] };
        let (addresses, mut generated) = (start..start + len.next_multiple_of(PAGE), self.generated());
        // The traps stay, because the program may have changed the code around them.
        generated.executable.retain(|page, _| !addresses.contains(page));
        let rest = |(old, rights): (Range<u64>, i32)| {
            [old.start..old.end.min(addresses.start), old.start.max(addresses.end)..old.end]
                .map(|it| (it, rights))
        };
        let mut watched: Vec<_> =
            generated.watched.drain(..).flat_map(rest).filter(|it| !it.0.is_empty()).collect();
        watched.extend(watches.then_some((addresses, rights)));
        generated.watched = watched;
        Ok(result)
    }

    /// Returns whether watching has caused this fault. The thread can then try again.
    pub(crate) fn follow_generated(&mut self, fault: Fault) -> Result<bool, Error> {
        let page = fault.address / PAGE * PAGE;
        let watched = self.generated().watched.iter().find(|it| it.0.contains(&page)).map(|it| it.1);
        let Some(rights) = watched.filter(|_| (fault.signal, fault.code) == (libc::SIGSEGV, FORBIDDEN))
        else {
            return Ok(false);
        };
        let executes = fault.address.wrapping_sub(self.registers().instruction_pointer()) < 16;
        let (is_executable, is_last) = {
            let mut generated = self.generated();
            generated.changes += 1;
            (generated.executable.contains_key(&page), generated.changes >= MOST_CHANGES)
        };
        // Linux does not report `munmap` and `mprotect`, with which the program may have taken the rights away.
        let is_intact =
            self.rights_in(&(page..page + PAGE)).iter().any(|it| it.1 == withheld(rights, is_executable));
        if is_last || !is_intact || executes == is_executable || is_executable && rights & PROT_WRITE == 0 {
            self.stop_watching()?;
        } else if executes {
            let traps = self.set_traps(page);
            self.generated().executable.insert(page, traps);
            self.protect(page..page + PAGE, withheld(rights, true))?;
        } else {
            self.remove_traps(page);
            self.protect(page..page + PAGE, withheld(rights, false))?;
        }
        Ok(true)
    }

    fn stop_watching(&mut self) -> Result<(), Error> {
        self.generated().changes = MOST_CHANGES;
        let watched = std::mem::take(&mut self.generated().watched);
        for (addresses, rights) in watched {
            for (part, now) in self.rights_in(&addresses) {
                if now == withheld(rights, true) {
                    part.clone().step_by(PAGE as usize).for_each(|page| self.remove_traps(page));
                }
                if [true, false].map(|it| withheld(rights, it)).contains(&now) {
                    self.protect(part, rights)?;
                }
            }
        }
        Ok(())
    }

    fn set_traps(&self, page: u64) -> Vec<(u64, u8)> {
        let (memory, mut code) = (self.memory(), vec![0; PAGE as usize]);
        let entry = self.registers().instruction_pointer().saturating_sub(page) as usize;
        _ = memory.read(page, &mut code);
        let patterns = arch::PATTERNS.into_iter().filter(|&pattern| pattern != arch::PAUSE);
        let found = patterns.flat_map(|pattern| memchr::memmem::find_iter(&code, pattern));
        let is_instruction = |&index: &usize| match index.checked_sub(entry) {
            Some(distance) => arch::must_trap(&code[entry..], distance, true),
            None => false,
        } || {
            let from = index.saturating_sub(arch::CONTEXT as usize);
            arch::must_trap(&code[from..], index - from, false)
        };
        let traps: Vec<_> =
            found.filter(is_instruction).map(|index| (page + index as u64, code[index])).collect();
        traps.into_iter().filter(|&(address, _)| memory.patch(address, arch::TRAP).is_ok()).collect()
    }

    fn remove_traps(&self, page: u64) {
        for (address, byte) in self.generated().executable.remove(&page).unwrap_or_default() {
            if self.memory().array::<1>(address).is_ok_and(|now| now == arch::TRAP) {
                _ = self.memory().patch(address, &[byte]);
            }
        }
    }

    fn protect(&self, addresses: Range<u64>, rights: i32) -> Result<(), Error> {
        let arguments = [addresses.start, addresses.end - addresses.start, rights as u64, 0, 0, 0];
        self.call(libc::SYS_mprotect, arguments).map(drop)
    }

    /// The mapped parts of these addresses, with the rights that they have now.
    fn rights_in(&self, addresses: &Range<u64>) -> Vec<(Range<u64>, i32)> {
        let part = |Mapping { addresses: whole, rights, .. }| {
            (whole.start.max(addresses.start)..whole.end.min(addresses.end), rights)
        };
        self.memory().mappings().into_iter().map(part).filter(|it| !it.0.is_empty()).collect()
    }
}

/// The rights of a watched page.
const fn withheld(rights: i32, is_executable: bool) -> i32 {
    rights & !if is_executable { PROT_WRITE } else { PROT_EXEC }
}
