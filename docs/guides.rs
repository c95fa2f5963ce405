//! The Rust blocks of the guides are the tests of this crate.

#[cfg(doctest)]
mod guides {
    #[doc = include_str!("first-test.md")]
    struct FirstTest;
    #[doc = include_str!("operations.md")]
    struct Operations;
    #[doc = include_str!("first-system.md")]
    struct FirstSystem;
    #[doc = include_str!("async.md")]
    struct Async;
    #[doc = include_str!("scripts.md")]
    struct Scripts;
    #[cfg(all(target_os = "linux", target_arch = "x86_64"))]
    #[doc = include_str!("tokio.md")]
    struct Tokio;
    #[doc = include_str!("blocking.md")]
    struct Blocking;
    #[doc = include_str!("ci.md")]
    struct Ci;
    #[doc = include_str!("checks.md")]
    struct Checks;
    #[doc = include_str!("storms.md")]
    struct Storms;
    #[doc = include_str!("faults.md")]
    struct Faults;
    #[doc = concat!("```test_harness\n", include_str!("watched_store.rs"), "```")]
    struct WatchedStore;
}
