//! The weak symbols, each of which jumps to its replacement. Stable Rust has no attribute for that.
//!
//! This is not a module: the build script compiles it into a native library. Link-time optimisation would otherwise merge the assembly
//! with a program's own definition of the same function, and fail.

#![no_std]

macro_rules! weak {
    ($name:ident $(, $directive:literal)?) => {
        #[cfg(target_arch = "x86_64")]
        weak!($name, jump "jmp" $(, $directive)?);
        #[cfg(target_arch = "aarch64")]
        weak!($name, jump "b" $(, $directive)?);
    };
    ($name:ident, jump $jump:literal $(, $directive:literal)?) => {
        core::arch::global_asm!(
            ".pushsection .text.stormglass, \"ax\"",
            ".balign 4",
            concat!(".weak ", stringify!($name)),
            concat!(".type ", stringify!($name), ", %function"),
            $($directive,)?
            concat!(stringify!($name), ": ", $jump, " stormglass_", stringify!($name)),
            ".popsection",
        );
    };
}

macro_rules! replace {
    ($($name:ident $arguments:tt -> $result:ty = $rule:expr;)*) => { $(weak!($name);)* };
}

include!("replaced.rs");

#[cfg(madsim)]
weak!(dlsym, ".hidden dlsym");
