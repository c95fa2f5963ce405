//! Waits for several futures at once.
//!
//! The first future that is ready wins. If several are ready, the first in the list wins; there is no random choice.

use std::future::Future;
use std::pin::Pin;
use std::task::{Context, Poll};

use pin_project_lite::pin_project;

/// The result of the future that was ready first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Either<A, B> {
    /// The first future was ready, or both were.
    Left(A),
    /// The second future was ready.
    Right(B),
}

pin_project! {
    /// The future of [`race`].
    #[must_use = "futures do nothing unless awaited"]
    pub struct Race<A, B> {
        #[pin]
        left: A,
        #[pin]
        right: B,
    }
}

/// Waits until one of two futures is ready, and drops the other. Dropping a receive loses no message.
pub fn race<A: Future, B: Future>(left: A, right: B) -> Race<A, B> {
    Race { left, right }
}

impl<A: Future, B: Future> Future for Race<A, B> {
    type Output = Either<A::Output, B::Output>;
    #[inline]
    fn poll(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Self::Output> {
        let race = self.project();
        if let Poll::Ready(left) = race.left.poll(cx) {
            return Poll::Ready(Either::Left(left));
        }
        race.right.poll(cx).map(Either::Right)
    }
}

/// Waits until one of several futures is ready, drops the others, and runs its branch.
///
/// If several are ready, the first branch in the list wins; there is no random choice.
///
/// ```
/// # use stormglass_async::{AsyncContext, select};
/// # use stormglass_core::prelude::*;
/// async fn beats_before_message<S: System>(cx: AsyncContext<S>) -> u32 {
///     let mut beats = 0;
///     loop {
///         select! {
///             (_from, _message) = cx.recv() => return beats,
///             () = cx.sleep(Duration::from_millis(50)) => beats += 1,
///         }
///     }
/// }
/// ```
#[macro_export]
macro_rules! select {
    (@race $first:expr) => { $first };
    (@race $first:expr, $($rest:expr),+) => { $crate::race($first, $crate::select!(@race $($rest),+)) };
    (@branch $came:expr; $pattern:pat => $body:expr) => {
        match $came { $pattern => $body }
    };
    (@branch $came:expr; $pattern:pat => $body:expr, $($rest:tt)+) => {
        match $came {
            $crate::Either::Left($pattern) => $body,
            $crate::Either::Right(other) => $crate::select!(@branch other; $($rest)+),
        }
    };
    ($($pattern:pat = $future:expr => $body:expr),+ $(,)?) => {
        $crate::select!(@branch $crate::select!(@race $($future),+).await; $($pattern => $body),+)
    };
}
