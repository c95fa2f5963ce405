//! The option `IP_TTL`. The simulated network has no routers, so every valid value is enough.

use std::io::{self, ErrorKind};
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};

#[derive(Debug)]
pub(super) struct Ttl(AtomicU32);

impl Default for Ttl {
    fn default() -> Ttl {
        Ttl(64.into())
    }
}

impl Ttl {
    pub(super) fn get(&self) -> u32 {
        self.0.load(Relaxed)
    }

    pub(super) fn set(&self, ttl: u32) -> io::Result<()> {
        if !(1..=255).contains(&ttl) {
            return Err(io::Error::new(
                ErrorKind::InvalidInput,
                format!("the TTL {ttl} is not between 1 and 255"),
            ));
        }
        self.0.store(ttl, Relaxed);
        Ok(())
    }
}
