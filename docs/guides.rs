//! The Rust blocks of the guides are the tests of this crate.

#[cfg(doctest)]
mod guides {
    #[doc = include_str!("first-test.md")]
    struct FirstTest;
    #[doc = include_str!("operations.md")]
    struct Operations;
    #[doc = include_str!("showing.md")]
    struct Showing;
    #[doc = include_str!("first-system.md")]
    struct FirstSystem;
    #[doc = include_str!("blocking.md")]
    struct Blocking;
    #[doc = include_str!("composing.md")]
    struct Composing;
    #[doc = include_str!("ci.md")]
    struct Ci;
    #[doc = include_str!("checks.md")]
    struct Checks;
    #[doc = include_str!("reach.md")]
    struct Reach;
    #[doc = include_str!("settings.md")]
    struct Settings;
    #[doc = include_str!("faults.md")]
    struct Faults;
}
