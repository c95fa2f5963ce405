//! The tests use published crates, so this one is empty.
