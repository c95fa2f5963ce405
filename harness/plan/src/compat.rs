//! Details.

mod violation;
mod needs;
