//! The functions on paths.

use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use super::tree::{self, Entry, Resolved};
use super::volume::{change, inspect};
use super::{File, Metadata};

/// The content of a file.
pub async fn read(path: impl AsRef<Path>) -> io::Result<Vec<u8>> {
    let path = path.as_ref();
    inspect(path, |files| {
        let file = Resolved::of(files, path)?.existing()?.file()?;
        Ok(files.read(file)?.to_vec())
    })
    .await
}

/// The content of a file, which must be UTF-8.
pub async fn read_to_string(path: impl AsRef<Path>) -> io::Result<String> {
    String::from_utf8(read(path).await?).map_err(|error| io::Error::new(ErrorKind::InvalidData, error))
}

/// Creates or truncates a file, and then writes to it. This is neither atomic nor durable.
pub async fn write(path: impl AsRef<Path>, contents: impl AsRef<[u8]>) -> io::Result<()> {
    let (path, contents) = (path.as_ref().to_owned(), contents.as_ref().to_owned());
    to_completion(async move {
        let file = File::create(&path).await?;
        inspect(&path, |files| file.write_to(files, &contents)).await.map(drop)
    })
    .await
}

/// Copies a file as [`write()`] does, and returns its length.
pub async fn copy(from: impl AsRef<Path>, to: impl AsRef<Path>) -> io::Result<u64> {
    let (from, to) = (from.as_ref().to_owned(), to.as_ref().to_owned());
    to_completion(async move {
        let source = inspect(&from, |files| {
            let entry = Resolved::of(files, &from)?.existing()?;
            entry.file().map_err(|error| io::Error::new(ErrorKind::InvalidInput, error))
        });
        let (source, target) = (source.await?, File::create(&to).await?);
        inspect(&to, |files| {
            let bytes = files.read(source)?.to_vec();
            Ok(target.write_to(files, &bytes)? as u64)
        })
        .await
    })
    .await
}

/// Renames a file or a directory atomically. Replaces a file, or an empty directory.
pub async fn rename(from: impl AsRef<Path>, to: impl AsRef<Path>) -> io::Result<()> {
    let (from, to) = (from.as_ref(), to.as_ref());
    change(from, |files| tree::rename(files, from, to)).await
}

/// Removes the name of a file. Open handles keep working.
pub async fn remove_file(path: impl AsRef<Path>) -> io::Result<()> {
    let path = path.as_ref();
    change(path, |files| {
        let found = Resolved::of(files, path)?;
        found.existing()?.file()?;
        files.remove(&found.name)
    })
    .await
}

/// Creates a directory whose parent exists.
pub async fn create_dir(path: impl AsRef<Path>) -> io::Result<()> {
    let path = path.as_ref();
    change(path, |files| tree::create_dir(files, path)).await
}

/// Creates a directory and its parents, unless they exist.
pub async fn create_dir_all(path: impl AsRef<Path>) -> io::Result<()> {
    let path = path.as_ref();
    let ancestors: Vec<&Path> = path.ancestors().filter(|path| !path.as_os_str().is_empty()).collect();
    change(path, |files| {
        ancestors.iter().rev().try_for_each(|&ancestor| match Resolved::of(files, ancestor)?.entry {
            Some(Entry::Directory) => Ok(()),
            Some(Entry::File(_)) if ancestor != path => Err(ErrorKind::NotADirectory.into()),
            _ => tree::create_dir(files, ancestor),
        })
    })
    .await
}

/// Removes an empty directory.
pub async fn remove_dir(path: impl AsRef<Path>) -> io::Result<()> {
    let path = path.as_ref();
    change(path, |files| {
        let prefix = Resolved::of(files, path)?.empty_directory(files)?;
        files.remove(&prefix)
    })
    .await
}

/// Removes a directory with its content. A crash can leave a part of it.
pub async fn remove_dir_all(path: impl AsRef<Path>) -> io::Result<()> {
    let path = path.as_ref();
    change(path, |files| {
        let prefix = Resolved::of(files, path)?.directory()?;
        files.names_with_prefix(&prefix).iter().rev().try_for_each(|name| files.remove(name))
    })
    .await
}

/// The type and length of a file or directory.
pub async fn metadata(path: impl AsRef<Path>) -> io::Result<Metadata> {
    let path = path.as_ref();
    inspect(path, |files| Ok(Metadata::of(Resolved::of(files, path)?.existing()?, files))).await
}

/// Whether a file or directory exists.
pub async fn try_exists(path: impl AsRef<Path>) -> io::Result<bool> {
    match metadata(path).await {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(false),
        other => other.map(|_| true),
    }
}

/// The absolute path of an existing file or directory, without `.` and `..`.
pub async fn canonicalize(path: impl AsRef<Path>) -> io::Result<PathBuf> {
    let path = path.as_ref();
    inspect(path, |files| {
        let found = Resolved::of(files, path)?;
        found.existing().map(|_| format!("/{}", found.name).into())
    })
    .await
}

/// Finishes `work` even if the caller is cancelled, as tokio's threads do.
async fn to_completion<T: Send + 'static>(
    work: impl Future<Output = io::Result<T>> + Send + 'static,
) -> io::Result<T> {
    tokio::spawn(work).await?
}
