//! Facts that a node keeps as empty files on its disk. It does not wait for their syncs, so a loss of power can undo the latest change.

use crate::system::Cx;

pub(crate) fn remember(file: &str, cx: &mut Cx<'_>) {
    if cx.disk().open(file).is_ok() {
        cx.disk().sync_directory();
    }
}

pub(crate) fn forget(file: &str, cx: &mut Cx<'_>) {
    if cx.disk().remove(file).is_ok() {
        cx.disk().sync_directory();
    }
}
