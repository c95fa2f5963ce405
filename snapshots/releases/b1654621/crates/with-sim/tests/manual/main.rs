//! The examples of the manual. Those without `#[test]` only have to compile.

#![allow(unused)]

mod async_state;
mod first_test_failing;
mod first_test_journal;
mod first_test_ping;
mod operations_judge;
mod operations_kv;
mod operations_stock;
mod scripts;
