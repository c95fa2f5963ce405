//! The start of a node, which can do nothing before it has read its disk.

use stormglass_core::context::Context;
use stormglass_core::system::System;
use stormglass_core::time::Duration;

use crate::RecoveryError;

/// How long to wait before a retry after a disk error.
pub const DISK_RETRY: Duration = Duration::from_millis(20);

/// How far a node has come with reading its state `T` from its disk.
#[derive(Clone, Debug)]
pub enum Boot<T> {
    /// It has not read its disk yet.
    Unread,
    /// The disk is corrupt. The node does nothing.
    Unreadable,
    /// It has read its disk.
    Running(T),
}

impl<T> Boot<T> {
    /// The state after an attempt to read the disk. Sets the timer `retry` if another attempt can succeed, and reports the event
    /// `unreadable` if none can.
    pub fn after<S: System>(
        attempt: Result<T, RecoveryError>,
        retry: S::Timer,
        unreadable: S::Event,
        cx: &mut Context<'_, S>,
    ) -> Boot<T> {
        match attempt {
            Ok(state) => Boot::Running(state),
            Err(RecoveryError::Refused) => {
                cx.set_timer(retry, DISK_RETRY);
                Boot::Unread
            }
            Err(RecoveryError::Corrupt) => {
                cx.emit(unreadable);
                Boot::Unreadable
            }
        }
    }

    /// The state of a running node.
    pub const fn running(&self) -> Option<&T> {
        match self {
            Boot::Running(state) => Some(state),
            Boot::Unread | Boot::Unreadable => None,
        }
    }
}
