//! Maps files and shared memory into a program.

use std::fs::File;
use std::ops::Range;
use std::os::fd::AsRawFd;
use std::sync::LazyLock;

use nix::errno::Errno;

use crate::error::Error;
use crate::image::Image;
use crate::page::{PAGE, Tracer, data_file};
use crate::thread::Thread;

const HUGE_PAGE: u64 = 2 << 20;

impl Thread {
    /// Executes `mmap` with these arguments, but with `file` instead of the descriptor. Code of a private mapping gets its traps.
    ///
    /// # Errors
    /// If the process cannot open the file, or is gone. The inner error is that of `mmap`.
    pub fn map(
        &mut self,
        mut arguments: [u64; 6],
        file: Option<&File>,
        is_writable: bool,
        tracer: &Tracer,
    ) -> Result<Result<u64, Errno>, Error> {
        self.make_room_at(arguments[0])?;
        let is_shared = arguments[3] as i32 & libc::MAP_SHARED != 0;
        let Some(file) = file else {
            let len = arguments[1].checked_next_multiple_of(PAGE).filter(|&len| is_shared && len >> 47 == 0);
            let Some(len) = len else { return self.call(libc::SYS_mmap, arguments) };
            // Only a file tells a copy which of its pages exist.
            (arguments[3], arguments[5]) = (arguments[3] & !(libc::MAP_ANONYMOUS as u64), 0);
            return self.map(arguments, Some(&data_file(len)?), true, tracer);
        };
        let is_code = arguments[2] as i32 & libc::PROT_EXEC != 0 && !is_shared;
        let image = is_code.then(|| Image::of(file)).flatten();
        let file = image.as_ref().map_or(Ok(file), |image| image.with_traps(file))?;
        let mapped = self.map_file(arguments, file, is_writable, tracer)?;
        if let (true, Ok(start)) = (is_code, mapped) {
            self.space().breakpoints.forget(&(start..start + arguments[1]));
        }
        if is_shared && mapped.is_ok() {
            self.space().share(file, is_writable, self.memory());
        }
        Ok(mapped)
    }

    pub(crate) fn map_file(
        &self,
        mut arguments: [u64; 6],
        file: &File,
        is_writable: bool,
        tracer: &Tracer,
    ) -> Result<Result<u64, Errno>, Error> {
        static PROCESS: LazyLock<u32> = LazyLock::new(std::process::id);
        if let Err(errno) = self.choose_address(&mut arguments)? {
            return Ok(Err(errno));
        }
        let path = tracer.argument(format!("/proc/{}/fd/{}\0", *PROCESS, file.as_raw_fd()).as_bytes());
        let mapped =
            self.open_and_map(path, if is_writable { libc::O_RDWR } else { libc::O_RDONLY }, arguments)?;
        mapped.map_err(|errno| Error::Other("pass a file to a program through /proc", errno))
    }

    /// Some file systems align large mappings for huge pages. With a reservation, the address does not depend on where a file lies.
    fn choose_address(&self, arguments: &mut [u64; 6]) -> Result<Result<(), Errno>, Error> {
        let [hint, len, _, flags, ..] = *arguments;
        if len < HUGE_PAGE || flags as i32 & (libc::MAP_FIXED | libc::MAP_FIXED_NOREPLACE) != 0 {
            return Ok(Ok(()));
        }
        let reserving = (libc::MAP_PRIVATE | libc::MAP_ANONYMOUS | libc::MAP_NORESERVE) as u64;
        let reserved = self.call(libc::SYS_mmap, [hint, len, libc::PROT_NONE as u64, reserving, 0, 0])?;
        Ok(reserved.map(|address| (arguments[0], arguments[3]) = (address, flags | libc::MAP_FIXED as u64)))
    }

    /// Whether its process has mapped memory that other processes may change too.
    #[doc(hidden)]
    #[must_use]
    pub fn shares_writable_memory(&self) -> bool {
        self.space().shared.values().any(|file| file.is_writable)
    }

    /// Removes a mapping.
    ///
    /// # Errors
    /// If the process is gone.
    pub fn unmap(&mut self, addresses: &Range<u64>) -> Result<(), Error> {
        self.call(libc::SYS_munmap, [addresses.start, addresses.end - addresses.start, 0, 0, 0, 0]).map(drop)
    }
}
