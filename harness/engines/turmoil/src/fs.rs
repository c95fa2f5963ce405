//! Replaces `tokio::fs`: the same names and signatures, on the simulated disk of the calling host.
//!
//! `docs/reference/turmoil.md` has the rules.

mod entries;
mod file;
mod open_options;
mod operations;
mod tree;
mod volume;

pub use entries::{DirEntry, FileType, Metadata, ReadDir, read_dir};
pub use file::File;
pub use open_options::OpenOptions;
pub use operations::{
    canonicalize, copy, create_dir, create_dir_all, metadata, metadata as symlink_metadata, read,
    read_to_string, remove_dir, remove_dir_all, remove_file, rename, try_exists, write,
};
pub(crate) use volume::Volume;
