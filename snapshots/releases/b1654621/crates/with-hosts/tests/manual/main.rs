//! The examples of the manual. Those without `#[test]` only have to compile.

#![allow(unused)]

mod readme;
mod tokio_postgres;
mod tokio_tickets;
