//! The programs that hosts can run: packages, images, and the files of this computer.

pub(crate) mod accounts;
pub(crate) mod cache;
pub(crate) mod image;
#[cfg_attr(not(feature = "images"), path = "software/no_images.rs")]
pub(crate) mod images;
mod layers;
pub(crate) mod lookup;
pub(crate) mod packages;
#[cfg(feature = "images")]
pub(crate) mod tidying;
