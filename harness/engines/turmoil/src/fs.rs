//! Replaces `tokio::fs`: the same names and signatures, on the simulated disk of the calling host.
//!
//! The content of a file survives a power loss after [`File::sync_all`]. Its name survives after a directory has been synced:
//! `File::open(directory).await?.sync_all().await`. The disk faults of the plan apply.
//!
//! A disk begins with an empty root, which is also the working directory. [`HostDisk`](stormglass_engine_driver::HostDisk) and monitors see
//! the file `/data/log` as `data/log`, and its directory as an empty file `data/`.
//!
//! These are the differences from tokio on Linux:
//!
//! - Syncing any directory makes all names durable.
//! - A write reaches the page cache and returns its error at once, without `flush`.
//! - A file has at most 256 MiB, and a path must be UTF-8.
//! - Errors have the same `ErrorKind`, but no error number.
//! - [`Metadata`] and [`FileType`] are not the types of `std`.
//! - Links, permissions, times, and conversions from and to `std` do not compile.
//!
//! So a sync of the wrong directory and a missing `flush` are not found. Each change of a path takes a virtual millisecond, so a crash can hit `fs::write` after it has
//! truncated the file. `Journal` is a ready-made log of records on the same disk, and `host.disk()` accesses the disk without waiting.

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
