//! The floating-point and vector registers of a thread. Linux has them, unless the thread runs on a carrier.

use nix::errno::Errno;
use nix::unistd::Pid;

use super::registers::transfer;
use crate::error::Error;
use crate::thread::Thread;

/// `NT_X86_XSTATE`.
pub(crate) const EXTENDED_SET: i32 = 0x202;

/// These registers up to AVX-512, in the format of `xsave`.
#[derive(Debug)]
#[repr(C, align(64))]
pub(crate) struct Vectors([u8; 2752]);

impl Vectors {
    /// Takes those of a stopped thread.
    pub(crate) fn load(&mut self, thread: Pid) -> Result<(), Error> {
        transfer(libc::PTRACE_GETREGSET, EXTENDED_SET, thread, &mut self.0).map(drop).map_err(|_| Error::Lost)
    }

    /// Fails as Linux would if the processor could not load the new bytes.
    #[allow(unsafe_code, reason = "only an instruction tells which registers Linux has enabled")]
    fn set(&mut self, new: &[u8]) -> Result<(), Errno> {
        // SAFETY: carriers exist only on processors with `xsave`.
        let enabled = unsafe { std::arch::x86_64::_xgetbv(0) };
        let parts = u64::from_le_bytes(new[512..].as_chunks().0[0]);
        if parts & !enabled != 0 || new[26..28] != [0; 2] || new[520..576] != [0; 56] {
            return Err(Errno::EINVAL);
        }
        let len = new.len().min(self.0.len());
        self.0[..len].copy_from_slice(&new[..len]);
        Ok(())
    }
}

impl Thread {
    /// They are in the format of `xsave`.
    pub(crate) fn extended_state(&self) -> Result<Vec<u8>, Errno> {
        self.vectors.borrow().as_ref().map_or_else(|| in_linux(self.memory().0), |it| Ok(it.0.to_vec()))
    }

    /// The bytes may be only the beginning of that format.
    pub(crate) fn set_extended_state(&self, state: &mut [u8]) -> Result<(), Errno> {
        if let Some(vectors) = &mut *self.vectors.borrow_mut() {
            return vectors.set(state);
        }
        let thread = self.memory().0;
        let set = |bytes: &mut [u8]| transfer(libc::PTRACE_SETREGSET, EXTENDED_SET, thread, bytes).map(drop);
        if state.len() != size_of::<Vectors>() {
            return set(state);
        }
        // Linux takes only the whole format, whose length depends on the processor.
        let mut whole = in_linux(thread)?;
        whole.iter_mut().zip(state).for_each(|(old, new)| *old = *new);
        set(&mut whole)
    }

    /// The thread is about to run on a carrier.
    pub(crate) fn take_vectors(&self) -> Result<Box<Vectors>, Error> {
        self.vectors.take().map_or_else(
            || {
                let mut vectors = Box::new(Vectors([0; _]));
                vectors.load(self.memory().0).map(|()| vectors)
            },
            Ok,
        )
    }

    /// The real thread is about to run.
    pub(crate) fn restore_vectors(&self) -> Result<(), Error> {
        self.vectors
            .take()
            .map_or(Ok(()), |mut it| self.set_extended_state(&mut it.0).map_err(|_| Error::Lost))
    }
}

fn in_linux(thread: Pid) -> Result<Vec<u8>, Errno> {
    let mut state = vec![0; 1 << 14];
    let len = transfer(libc::PTRACE_GETREGSET, EXTENDED_SET, thread, &mut state)?;
    state.truncate(len);
    Ok(state)
}
