//! The executor of one node or client. It polls woken tasks in the order in which they were woken.

use std::collections::VecDeque;
use std::pin::Pin;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::task::{Context, Poll, Wake, Waker};

use stormglass_core::sorted::SortedMap;
use stormglass_core::time::Duration;

/// Tasks that wake each other get this many turns in one step. They then rest, so that time passes and inputs can arrive.
const TURNS: usize = 1_000;
/// How long they rest. The time grows by as much again after each hundred rests in a row, which keeps an endless spin cheap.
pub(crate) const REST: Duration = Duration::from_millis(1);
/// The number of the task that runs the function of the process.
const MAIN: u64 = 0;

pub(crate) type Code = Pin<Box<dyn Future<Output = ()>>>;

pub(crate) struct Tasks {
    main: Task,
    spawned: SortedMap<u64, Task>,
    last_number: u64,
    woken: Arc<Woken>,
    /// How many steps in a row have ended with woken tasks.
    rests: u64,
}

struct Task {
    code: Code,
    signal: Arc<Signal>,
    waker: Waker,
}

/// The numbers of the tasks that must be polled. A waker must be `Send`, but only one thread uses this.
#[derive(Default)]
struct Woken {
    numbers: Mutex<VecDeque<u64>>,
    has_any: AtomicBool,
}

struct Signal {
    number: u64,
    is_woken: AtomicBool,
    woken: Arc<Woken>,
}

impl Tasks {
    pub(crate) fn new(code: Code) -> Tasks {
        let woken = Arc::default();
        Tasks {
            main: Task::new(MAIN, code, &woken),
            spawned: SortedMap::new(),
            last_number: MAIN,
            woken,
            rests: 0,
        }
    }

    pub(crate) fn main_waker(&self) -> Waker {
        self.main.waker.clone()
    }

    #[inline]
    pub(crate) fn poll_main(&mut self) -> Poll<()> {
        self.main.poll()
    }

    #[inline]
    pub(crate) fn has_woken(&self) -> bool {
        self.woken.has_any.load(Relaxed)
    }

    /// Polls the woken tasks, and those that `take_new` returns. It is ready if the main task has returned.
    pub(crate) fn poll_woken(&mut self, take_new: &dyn Fn() -> Vec<Code>) -> Poll<()> {
        self.add(take_new());
        for _ in 0..TURNS {
            if !self.woken.has_any.swap(false, Relaxed) {
                self.rests = 0;
                break;
            }
            let numbers = std::mem::take(&mut *self.woken.numbers());
            for number in numbers {
                let task = if number == MAIN { Some(&mut self.main) } else { self.spawned.get_mut(&number) };
                if task.is_some_and(|it| it.signal.is_woken.load(Relaxed) && it.poll().is_ready())
                    && self.spawned.remove(&number).is_none()
                {
                    return Poll::Ready(());
                }
                self.add(take_new());
            }
        }
        Poll::Pending
    }

    /// After how long the tasks that are still woken continue, if there are any.
    pub(crate) fn rest(&mut self) -> Option<Duration> {
        self.has_woken().then(|| {
            self.rests += 1;
            REST * (1 + self.rests / 100)
        })
    }

    fn add(&mut self, new: Vec<Code>) {
        for code in new {
            self.last_number += 1;
            let task = Task::new(self.last_number, code, &self.woken);
            task.waker.wake_by_ref();
            self.spawned.insert(self.last_number, task);
        }
    }
}

impl Task {
    fn new(number: u64, code: Code, woken: &Arc<Woken>) -> Task {
        let signal = Arc::new(Signal { number, is_woken: false.into(), woken: woken.clone() });
        Task { code, waker: signal.clone().into(), signal }
    }

    #[inline]
    fn poll(&mut self) -> Poll<()> {
        self.signal.is_woken.store(false, Relaxed);
        self.code.as_mut().poll(&mut Context::from_waker(&self.waker))
    }
}

impl Woken {
    fn numbers(&self) -> MutexGuard<'_, VecDeque<u64>> {
        self.numbers.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Wake for Signal {
    fn wake(self: Arc<Self>) {
        self.wake_by_ref();
    }

    fn wake_by_ref(self: &Arc<Self>) {
        if !self.is_woken.swap(true, Relaxed) {
            self.woken.numbers().push_back(self.number);
            self.woken.has_any.store(true, Relaxed);
        }
    }
}

/// The futures that wait for one thing.
#[derive(Default)]
pub struct Wakers(Vec<Waker>);

#[doc(hidden)]
impl Wakers {
    pub fn add(&mut self, waker: &Waker) {
        if !self.0.iter().any(|known| known.data() == waker.data()) {
            self.0.push(waker.clone());
        }
    }

    #[inline]
    pub fn wake(&mut self) {
        if !self.is_empty() {
            self.0.drain(..).for_each(Waker::wake);
        }
    }

    #[inline]
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}
