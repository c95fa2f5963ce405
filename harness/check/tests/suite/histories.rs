//! Checks the judges against oracles. Thousands of small random histories are checked a second time, by trying
//! everything or directly by the definition.
//!
//! `STORMGLASS_CHECK_CASES` sets the number of histories per judge.

mod causality;
mod locks;
mod objects;
mod random;
mod recency;
mod sessions;
mod sets;
