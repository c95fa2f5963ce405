//! Everything that depends on x86-64. A port to another processor replaces this module.

mod child;
mod code;
mod debugging;
mod effects;
mod instructions;
mod layouts;
mod messengers;
mod places;
mod processor;
mod registers;
mod rewriting;
mod signal_frame;
#[allow(unsafe_code, reason = "only assembly can move a flow of control")]
mod switch;
mod vectors;

pub(crate) use child::run_in_child;
pub(crate) use code::{AFTER_REAL_CALL, CALL_AND_BREAK, FUNCTIONS, REAL_CALL, code};
pub(crate) use debugging::{BREAK, Frame, after_special, from_gdb, to_gdb};
#[doc(hidden)]
pub use debugging::{GDB_DESCRIPTION, GDB_INSTRUCTION_POINTER};
pub(crate) use effects::{Counting, Effects, OVERFLOW_FLAGS, Place};
pub(crate) use instructions::{
    CONTEXT, PATTERNS, PAUSE, TRAP, Trapped, can_step, execute_trapped, must_trap, trap_at,
};
pub use layouts::{EPOLL_EVENT_SIZE, Stat, decode_epoll_event, encode_epoll_event};
#[doc(hidden)]
pub use messengers::{
    CHANNEL, MOST_EDGES, TELL_EDGE, TELL_GUARDS, TELL_JSON, TELL_MODULE, TELL_WORDS, asker, messenger,
    sdk_library,
};
pub(crate) use places::{LOCK, Use, places_in, uses_in};
pub(crate) use processor::auxiliary_value;
pub use processor::{FLAGS, MODEL_NAME, NAME, has_all_features, real_processor};
pub use registers::{CloneArguments, Registers};
pub(crate) use rewriting::{
    AROUND, HEADER, TRAMPOLINE_LEN, TRAMPOLINES, TRAMPOLINES_LEN, is_rewritten, is_trampoline, rewritten,
};
pub use signal_frame::{Interrupted, SignalFrame};
pub(crate) use switch::{
    CHANGING, Switch, Words, arriving, can_switch, is_switching, prepare_for_home, raw_call, replace_by_file,
    stormglass_copy, stormglass_move, stormglass_switch, stormglass_wake,
};
pub(crate) use vectors::{EXTENDED_SET, Vectors};

/// The architecture in the headers of programs.
pub(crate) const MACHINE: u16 = elf::abi::EM_X86_64;
/// The architecture in seccomp filters.
pub(crate) const AUDIT: u32 = 0xc000_003e;
