//! The mappings of a process. Only Linux knows them all, because `munmap` and `mremap` do not stop a thread.

use std::ops::Range;

use libc::{PROT_EXEC, PROT_READ, PROT_WRITE};

use crate::memory::Memory;
use crate::visit::Hosting;

/// One line of `/proc/PID/maps`.
#[doc(hidden)]
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Mapping {
    pub addresses: Range<u64>,
    /// As for `mprotect`.
    pub rights: i32,
    pub is_shared: bool,
    pub offset: u64,
    /// The number of its real file, or 0.
    pub inode: u64,
    /// The first word of its path, or a name such as `[stack]`.
    pub name: String,
    /// The words after `VmFlags`. Only `/proc/PID/smaps` has them.
    flags: Option<String>,
}

impl Memory {
    /// Its mappings, in order.
    #[doc(hidden)]
    #[must_use]
    pub fn mappings(self) -> Vec<Mapping> {
        self.listed_in("maps")
    }

    /// The same with their flags. This takes long, because Linux also counts the pages.
    pub(crate) fn mappings_with_flags(self) -> Vec<Mapping> {
        self.listed_in("smaps")
    }

    fn listed_in(self, file: &str) -> Vec<Mapping> {
        let text = std::fs::read(format!("/proc/{}/{file}", self.0)).unwrap_or_default();
        let mut all: Vec<Mapping> = Vec::new();
        for line in String::from_utf8_lossy(&text).lines() {
            match line.strip_prefix("VmFlags:").zip(all.last_mut()) {
                Some((flags, last)) => last.flags = Some(flags.to_owned()),
                None => all.extend(Mapping::parse(line)),
            }
        }
        all.retain(|it| self.1.is_none() || !Hosting::covers(it.addresses.start));
        all
    }
}

impl Mapping {
    fn parse(line: &str) -> Option<Mapping> {
        let mut fields = line.split_ascii_whitespace();
        let number = |digits: &str| u64::from_str_radix(digits, 16).ok();
        let ((start, end), letters) = (fields.next()?.split_once('-')?, fields.next()?);
        let rights = letters.bytes().zip([PROT_READ, PROT_WRITE, PROT_EXEC]);
        Some(Mapping {
            addresses: number(start)?..number(end)?,
            rights: rights.map(|(letter, right)| if letter == b'-' { 0 } else { right }).sum(),
            is_shared: letters.ends_with('s'),
            offset: number(fields.next()?)?,
            inode: fields.nth(1)?.parse().ok()?,
            name: fields.next().unwrap_or_default().to_owned(),
            flags: None,
        })
    }

    /// Its number of bytes.
    #[must_use]
    pub const fn size(&self) -> u64 {
        self.addresses.end - self.addresses.start
    }

    /// `None` if its flags were not read.
    pub(crate) fn has_flag(&self, flag: &str) -> Option<bool> {
        self.flags.as_ref().map(|flags| flags.contains(flag))
    }
}
