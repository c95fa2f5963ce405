//! Whole projects: generated ones in many layouts, fixed ones, and very large ones. Also random texts for the readers of variables.
#![allow(clippy::unwrap_used, reason = "tests")]

mod dice;
mod tree;
mod layout;
mod model;
mod folder;

mod fixed;
mod generated;
mod large;
mod random_texts;
