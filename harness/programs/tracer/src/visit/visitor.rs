//! A thread of the supervisor that can visit programs, and how it waits at home meanwhile.

use std::cell::{Cell, OnceCell, RefCell};
use std::io;
use std::mem::MaybeUninit;
use std::rc::Rc;
use std::sync::mpsc;
use std::thread::{Builder, JoinHandle};

use nix::unistd::Pid;

use super::regions::Region;
use super::start::obstacle;
use crate::arch::{self, Switch, Vectors, Words};
use crate::page::PAGE;

/// The signals with which an instruction fails. A stop of ptrace or seccomp has the last one too.
const FAULTS: [i32; 5] = [libc::SIGSEGV, libc::SIGBUS, libc::SIGILL, libc::SIGFPE, libc::SIGTRAP];
/// The status of a carrier that has ended.
const ENDED: i32 = -1;

thread_local! {
    static STACK: OnceCell<Region> = const { OnceCell::new() };
    static VISITOR: OnceCell<Option<Rc<Visitor>>> = const { OnceCell::new() };
    /// That of the visitor, or null.
    static SWITCH: Cell<*const Switch> = const { Cell::new(std::ptr::null()) };
    /// The carrier that the waiting thread starts.
    static NEXT: Cell<i32> = const { Cell::new(0) };
}

pub(super) struct Visitor {
    pub(super) switch: Box<Switch>,
    /// The carrier that has had the flow of control last.
    last: RefCell<Option<Rc<Carrier>>>,
}

/// The real thread of a process that runs all its threads.
#[derive(Debug)]
pub(crate) struct Carrier {
    pub(crate) id: Pid,
    /// Whether it has stopped where the supervisor leaves, from where it runs on to the program.
    is_parked: Cell<bool>,
}

/// Starts a thread that can visit programs, if this process can.
///
/// # Errors
/// If Linux has no thread.
pub fn spawn<T: Send + 'static>(
    builder: Builder,
    work: impl FnOnce() -> T + Send + 'static,
) -> io::Result<JoinHandle<T>> {
    let (sender, is_shared) = mpsc::channel();
    let thread = builder.spawn(move || {
        if obstacle().is_none() {
            // SAFETY: the thread has lent nothing, and can be joined only after the message.
            unsafe { share_stack() };
        }
        _ = sender.send(());
        super::heap::choose_this_thread();
        work()
    });
    thread.inspect(|_| _ = is_shared.recv())
}

/// # Safety
/// No other thread may use the stack of this one meanwhile, or be waiting to join it: Linux would look for the waiter at the new page.
unsafe fn share_stack() {
    let (mut attributes, mut start, mut len) = (MaybeUninit::uninit(), std::ptr::null_mut(), 0);
    // SAFETY: the first call fills the attributes, and all pointers are to live values.
    unsafe {
        if libc::pthread_getattr_np(libc::pthread_self(), attributes.as_mut_ptr()) != 0 {
            return;
        }
        libc::pthread_attr_getstack(attributes.as_ptr(), &raw mut start, &raw mut len);
        libc::pthread_attr_destroy(attributes.as_mut_ptr());
    }
    // The thread-local storage lies at the top of the stack. The calls from here need far less room than this leaves them.
    let addresses = start as u64..start as u64 + len as u64;
    let used = ((&raw const len) as u64 / PAGE * PAGE).saturating_sub(8 * PAGE).max(addresses.start);
    // SAFETY: the caller keeps other threads away.
    let region = super::ZONE.contains(&addresses.end).then(|| unsafe { Region::in_place(addresses, used) });
    STACK.with(|stack| region.flatten().map(|it| stack.set(it)));
}

impl Visitor {
    /// `None` if the present thread cannot visit.
    pub(super) fn present() -> Option<Rc<Visitor>> {
        let create = || {
            let arena = STACK.with(|it| it.get().is_some()).then(super::heap::arena)??;
            // SAFETY: zero is a valid value of all its fields.
            let switch = unsafe { Box::<Switch>::new_zeroed().assume_init() };
            // With another allocator, the supervisor would go home at every step.
            arena.addresses.contains(&((&raw const *switch) as u64)).then_some(())?;
            SWITCH.set(&raw const *switch);
            Some(Rc::new(Visitor { switch, last: RefCell::default() }))
        };
        VISITOR.with(|it| it.get_or_init(create).clone())
    }

    pub(super) fn with_stack<T>(work: impl FnOnce(&Region) -> T) -> T {
        STACK.with(|it| work(it.get().expect("a visitor has a shared stack")))
    }

    /// Runs a thread on this carrier. Returns 0 if it has jumped to the supervisor, which then visits its process. Otherwise it returns the
    /// status of the carrier, and the vector registers are still there.
    pub(super) fn run(&self, carrier: &Rc<Carrier>, words: &mut Words, vectors: &mut Vectors) -> Option<i32> {
        let (switch, id) = (&*self.switch, carrier.id.as_raw());
        if switch.carrier.get() != id {
            self.go_home();
            if !carrier.is_parked.take() {
                let mut words = arch::arriving();
                transfer(
                    libc::PTRACE_SETREGSET,
                    libc::NT_PRSTATUS,
                    id,
                    words.as_mut_ptr().cast(),
                    size_of_val(&words),
                )?;
            }
            self.last.replace(Some(carrier.clone()));
        }
        NEXT.set(id);
        switch.gate.set(*words);
        switch.vectors.set(vectors);
        // SAFETY: the carrier's process has this thread's memory, and the registers are those of one of its threads.
        unsafe { arch::stormglass_switch(switch, wait_at_home) };
        words[..arch::CHANGING].copy_from_slice(&switch.gate.get()[..arch::CHANGING]);
        Some(switch.status.get())
            .filter(|&status| status != ENDED && (status == 0 || !arch::is_switching(words)))
    }

    /// Any real call does the same, but has to move all registers.
    fn go_home(&self) {
        if self.switch.carrier.get() != 0 {
            self.switch.vectors.set(std::ptr::null_mut());
            // SAFETY: no program runs.
            unsafe { arch::stormglass_switch(&self.switch, wait_at_home) };
            let is_parked = self.switch.status.get() >> 16 == libc::PTRACE_EVENT_SECCOMP;
            self.last.borrow().iter().for_each(|it| it.is_parked.set(is_parked));
        }
    }
}

impl Drop for Visitor {
    fn drop(&mut self) {
        self.go_home();
        SWITCH.set(std::ptr::null());
    }
}

impl Carrier {
    pub(super) const fn new(id: Pid) -> Carrier {
        Carrier { id, is_parked: Cell::new(false) }
    }
}

/// Goes home, unless the supervisor is there or on this carrier.
pub(crate) fn leave_unless(carrier: Option<Pid>) {
    // SAFETY: the pointer is null after the visitor has ended.
    let present = unsafe { SWITCH.get().as_ref() }.map_or(0, |it| it.carrier.get());
    if present != 0 && Some(Pid::from_raw(present)) != carrier {
        Visitor::present().inspect(|it| it.go_home());
    }
}

/// Copies bytes inside the process of this carrier. Returns `false` if the supervisor is elsewhere, or the copy has failed.
///
/// # Safety
/// One of the two places must be valid memory of the supervisor, and the other must lie outside the zone.
pub(crate) unsafe fn copy(to: *mut u8, from: *const u8, len: usize, carrier: Pid) -> bool {
    // SAFETY: the pointer is null after the visitor has ended. A failed access only brings the supervisor home.
    unsafe {
        SWITCH.get().as_ref().is_some_and(|it| arch::stormglass_copy(to, from, len, it, carrier.as_raw()))
    }
}

/// Starts the carrier, and lets the supervisor continue on this thread as soon as that has stopped.
///
/// The supervisor may be running in the carrier meanwhile, with the thread-local storage of this thread. So this uses no function of a library.
extern "C" fn wait_at_home(switch: &Switch) -> ! {
    let (carrier, mut words, mut vectors) = (NEXT.get(), Words::default(), MaybeUninit::<Vectors>::zeroed());
    // The supervisor has wanted to go home, and the death of its carrier has come first.
    let mut status = ENDED;
    if !switch.vectors.get().is_null() {
        switch.carrier.set(carrier);
        status = continue_to_stop(switch, carrier, &mut words);
        switch.carrier.set(0);
    }
    let is_asleep = switch.asleep.get() != 0;
    let bytes = vectors.as_mut_ptr().cast();
    if !is_asleep
        && (status == ENDED
            || transfer(libc::PTRACE_GETREGSET, arch::EXTENDED_SET, carrier, bytes, size_of::<Vectors>())
                .is_none())
    {
        give_up();
    }
    if status >> 16 == libc::PTRACE_EVENT_EXIT {
        status = ENDED;
        continue_thread(carrier);
    }
    // SAFETY: the carrier has stopped for good or until the supervisor starts it again, so this thread alone has the flow of control.
    unsafe {
        if is_asleep {
            switch.gate.set(words);
            switch.status.set(status);
            arch::stormglass_wake(switch)
        }
        arch::prepare_for_home(&mut words, status >> 16 == libc::PTRACE_EVENT_SECCOMP);
        arch::stormglass_move(&words, vectors.assume_init_ref())
    }
}

/// Returns the status of the first stop that matters, and fills in the registers unless the supervisor only leaves.
fn continue_to_stop(switch: &Switch, carrier: i32, words: &mut Words) -> i32 {
    loop {
        continue_thread(carrier);
        let (mut status, mut result) = (0_i32, i64::from(-libc::EINTR));
        while result == i64::from(-libc::EINTR) {
            // SAFETY: the pointer is to a live integer.
            result = unsafe {
                arch::raw_call(
                    libc::SYS_wait4,
                    [carrier as u64, (&raw mut status) as u64, libc::__WALL as u64, 0],
                )
            };
        }
        let (is_asleep, len) = (switch.asleep.get() != 0, arch::CHANGING * size_of::<u64>());
        if result < 0 || !libc::WIFSTOPPED(status) {
            return ENDED;
        } else if is_asleep && switch.vectors.get().is_null() {
            return status;
        }
        // A thread that is killed while it is stopped runs on to its last stop, which the next round waits for.
        if transfer(libc::PTRACE_GETREGSET, libc::NT_PRSTATUS, carrier, words.as_mut_ptr().cast(), len)
            .is_some()
            && (FAULTS.contains(&libc::WSTOPSIG(status)) || is_asleep && !arch::is_switching(words))
        {
            return status;
        }
    }
}

fn continue_thread(id: i32) {
    // SAFETY: the request has no pointers.
    unsafe { arch::raw_call(libc::SYS_ptrace, [libc::PTRACE_CONT as u64, id as u64, 0, 0]) };
}

fn transfer(request: impl Into<i64>, set: i32, id: i32, bytes: *mut u8, len: usize) -> Option<()> {
    let mut vector = libc::iovec { iov_base: bytes.cast(), iov_len: len };
    // SAFETY: all callers pass this many bytes.
    let result = unsafe {
        arch::raw_call(
            libc::SYS_ptrace,
            [request.into() as u64, id as u64, set as u64, (&raw mut vector) as u64],
        )
    };
    (result == 0).then_some(())
}

/// The registers of the supervisor have died with the carrier. It may hold any lock, so nothing can go on.
fn give_up() -> ! {
    const TEXT: &str =
        "error: something outside the simulation has killed a process, and the runs with it; begin again\n";
    // SAFETY: the text has this length, and the process ends.
    unsafe {
        arch::raw_call(libc::SYS_write, [2, TEXT.as_ptr() as u64, TEXT.len() as u64, 0]);
        libc::_exit(3)
    }
}
