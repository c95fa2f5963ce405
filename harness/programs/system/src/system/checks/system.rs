//! What the checks need to know of the system that they judge.

use std::sync::Arc;

use crate::system::host::context::HostSystem;
use crate::system::nodes::ProgramNode;
use crate::system::settings::system::SystemSettings;

/// A system whose nodes run programs. The factory implements it.
pub(crate) trait CheckedSystem: HostSystem<Node = ProgramNode> {
    fn settings(&self) -> &Arc<SystemSettings>;
}
