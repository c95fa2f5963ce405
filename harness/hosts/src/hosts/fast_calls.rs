//! Lets the simulation of a test visit its hosts.

/// Makes the system calls of busy hosts cheaper, if Stormglass is compiled with optimisation. Results stay the same.
///
/// Write it once, outside of any function, in a file of tests. It is not the default, because it concerns all tests of that executable:
///
/// - It declares the global allocator, so the executable must have no other one.
/// - The executable starts again before `main`, and its statics become shared memory. So no test may call `fork` or use `pre_exec` outside of the simulation.
///
/// ```test_harness,no_run
/// # use stormglass_hosts as stormglass;
/// stormglass::hosts::fast_calls!();
///
/// #[test]
/// fn a_busy_service() {
///     let mut sim = stormglass::Hosts::new();
///     sim.host("server", async || std::future::pending().await);
///     sim.run();
/// }
/// ```
#[doc(hidden)]
#[macro_export]
macro_rules! fast_calls {
    () => {
        #[cfg(all(target_os = "linux", target_arch = "x86_64"))]
        const _: () = {
            use $crate::hosts::visits::{Shareable, before_tests, prepare_visits};

            prepare_visits!(before_tests);

            #[global_allocator]
            static ALLOCATOR: Shareable<::std::alloc::System> = Shareable(::std::alloc::System);
        };
    };
}

/// What the macro needs.
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
#[doc(hidden)]
pub mod visits {
    pub use stormglass_programs::visit::{Shareable, obstacle, prepare_visits};

    /// The processes of closures run the same executable.
    pub extern "C" fn before_tests() {
        if !crate::hosts::test::is_inside() {
            stormglass_programs::visit::before_tests();
        }
    }
}
