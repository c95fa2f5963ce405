//! Threads, and channels between them. Those of the standard library are compiled again for each type, which made them a tenth of this crate.

use std::any::Any;
use std::marker::PhantomData;
use std::sync::mpsc;
use std::thread::{Builder, Scope, ScopedJoinHandle, Thread};
use std::time::Duration;

type Message = Box<dyn Any + Send>;

/// As [`mpsc::Sender`], for any type with the same compiled code.
pub(crate) struct Sender<T>(mpsc::Sender<Message>, PhantomData<fn(T)>);

/// It is also an iterator, which ends when all senders are gone.
pub(crate) struct Receiver<T>(mpsc::Receiver<Message>, PhantomData<fn() -> T>);

pub(crate) fn channel<T>() -> (Sender<T>, Receiver<T>) {
    let (sender, receiver) = mpsc::channel();
    (Sender(sender, PhantomData), Receiver(receiver, PhantomData))
}

impl<T: Send + 'static> Sender<T> {
    /// Returns whether the receiver still exists.
    pub(crate) fn send(&self, message: T) -> bool {
        self.0.send(Box::new(message)).is_ok()
    }
}

impl<T> Clone for Sender<T> {
    fn clone(&self) -> Sender<T> {
        Sender(self.0.clone(), PhantomData)
    }
}

impl<T: 'static> Receiver<T> {
    /// `None` if all senders are gone.
    pub(crate) fn receive(&self) -> Option<T> {
        self.0.recv().ok().map(typed)
    }

    pub(crate) fn receive_within(&self, limit: Duration) -> Option<T> {
        self.0.recv_timeout(limit).ok().map(typed)
    }
}

impl<T: 'static> Iterator for Receiver<T> {
    type Item = T;

    fn next(&mut self) -> Option<T> {
        self.receive()
    }
}

fn typed<T: 'static>(message: Message) -> T {
    *message.downcast().expect("sender and receiver have the same type")
}

/// Starts a thread that is never joined; `None` if the system cannot.
pub(crate) fn spawn(builder: Builder, work: Box<dyn FnOnce() + Send>) -> Option<Thread> {
    Some(builder.spawn(work).ok()?.thread().clone())
}

/// # Panics
/// If the system cannot start a thread.
pub(crate) fn spawn_in<'s>(
    scope: &'s Scope<'s, '_>,
    builder: Builder,
    work: Box<dyn FnOnce() + Send + 's>,
) -> ScopedJoinHandle<'s, ()> {
    builder.spawn_scoped(scope, work).expect("the system can start one thread per core")
}
