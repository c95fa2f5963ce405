//! The default storm finds the outages among the examples, and their remedies pass.

mod network;
