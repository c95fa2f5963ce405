//! What programs print: how it is made safe to show, and what reports quote of it.

pub(crate) mod evidence;
pub(crate) mod text;
pub(crate) mod uncaught;
