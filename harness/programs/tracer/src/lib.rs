//! Starts, stops and inspects programs.
