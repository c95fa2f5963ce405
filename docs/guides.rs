//! The Rust blocks of the manual are the tests of this crate.

// Other blocks have labels such as `file=PATH`, which the tests of the manual's commands read.
#![allow(rustdoc::invalid_codeblock_attributes)]

#[cfg(doctest)]
mod guides {
    #[doc = include_str!("guides/first-test.md")]
    struct FirstTest;
    #[doc = include_str!("guides/operations.md")]
    struct Operations;
    #[doc = include_str!("reference/state-machines.md")]
    struct FirstSystem;
    #[doc = include_str!("reference/async.md")]
    struct Async;
    #[doc = include_str!("guides/scripts.md")]
    struct Scripts;
    #[cfg(all(target_os = "linux", target_arch = "x86_64"))]
    #[doc = include_str!("guides/tokio.md")]
    struct Tokio;
    #[doc = include_str!("guides/storage-engine.md")]
    struct Blocking;
    #[doc = include_str!("guides/ci.md")]
    struct Ci;
    #[doc = include_str!("reference/checks.md")]
    struct Checks;
    #[doc = include_str!("concepts/storms.md")]
    struct Storms;
    #[doc = include_str!("reference/faults.md")]
    struct Faults;
    #[doc = include_str!("reference/settings.md")]
    struct Settings;
    #[doc = include_str!("reference/histories.md")]
    struct Histories;
    #[doc = concat!("```test_harness\n", include_str!("watched_store.rs"), "```")]
    struct WatchedStore;
}
