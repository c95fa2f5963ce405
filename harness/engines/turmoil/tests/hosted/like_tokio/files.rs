//! Random operations on a few paths and open files.

use std::io::{self, SeekFrom};
use std::path::{Path, PathBuf};

use stormglass_core::prelude::*;
use tokio::io::{AsyncReadExt, AsyncSeekExt, AsyncWriteExt};

use super::fs::{self, File};
use crate::script::Output;

const PATHS: [&str; 12] = ["a", "b", "ab", "a", "b", "a/a", "a/b", "b/a", "a/a/é", "./ab", "a//a", "b/"];

pub(crate) async fn random(root: PathBuf, seed: u64) -> Output {
    let mut draws = Draws::new(CausalId::root(Seed(seed), Purpose::Node), Purpose::Node);
    let mut out = Vec::new();
    fs::create_dir_all(&root).await?;
    let mut files = vec![File::create_new(root.join("a")).await?];
    show!(out: fs::read("").await, fs::read(root.join("\0")).await, fs::write(root.join("x".repeat(256)), "").await);
    for _ in 0..200 {
        let names = [(); 2].map(|()| PATHS[draws.below(PATHS.len() as u64) as usize]);
        let [path, other] = names.map(|name| root.join(name));
        let [read, write, append, truncate, create, new] =
            [2, 2, 4, 4, 2, 6].map(|odds| draws.below(odds) == 0);
        out.push(format!("seed {seed}: {names:?}"));
        let mut options = File::options();
        options.read(read).write(write).append(append).truncate(truncate).create(create).create_new(new);
        show!(out: options.open(&other).await.map(|file| files.push(file)));
        on_paths(&path, &other, &mut draws, &mut out).await;
        show!(out: fs::canonicalize(path.join("../b")).await.map(|path| path.ends_with("a/b")));
        let file = &files[files.len() - 1 - draws.below(files.len().min(4) as u64) as usize];
        on_file(file.try_clone().await?, &mut draws, &mut out).await?;
    }
    show!(out: list(&root).await);
    Ok(out)
}

async fn on_paths(path: &Path, other: &Path, draws: &mut Draws, out: &mut Vec<String>) {
    match draws.below(14) {
        0 => show!(out: fs::write(path, [draws.below(256) as u8; 3]).await),
        1 => show!(out: fs::read(path).await, fs::read_to_string(path).await),
        2 => show!(out: fs::copy(path, other).await),
        3 => show!(out: fs::create_dir(path).await),
        4 | 5 => show!(out: fs::create_dir_all(path).await),
        6 | 7 => show!(out: fs::remove_file(path).await),
        8 => show!(out: fs::remove_dir(path).await),
        9 => show!(out: fs::remove_dir_all(path).await),
        10 => {
            show!(out: list(path).await, fs::try_exists(path).await, fs::metadata(path).await.map(|it| it.is_dir()))
        }
        _ => show!(out: fs::rename(path, other).await),
    }
}

async fn on_file(mut file: File, draws: &mut Draws, out: &mut Vec<String>) -> io::Result<()> {
    let (number, mut buffer) = (draws.below(12), [0; 5]);
    let is_directory = file.metadata().await?.is_dir();
    match draws.below(40) {
        0 => show!(out: file.sync_all().await, file.sync_data().await),
        1..12 => show!(out: file.write_all(&[number as u8; 4]).await.and(file.flush().await)),
        12..24 => show!(out: file.read(&mut buffer).await.map(|length| (length, buffer))),
        24..28 => show!(out: file.set_len(number).await),
        // Positions in a directory depend on the file system.
        _ if is_directory => {}
        28..32 => show!(out: file.seek(SeekFrom::Start(number)).await),
        32..36 => show!(out: file.seek(SeekFrom::End(number as i64 - 8)).await),
        _ => show!(out: file.seek(SeekFrom::Current(number as i64 - 8)).await),
    }
    Ok(())
}

async fn list(path: &Path) -> io::Result<Vec<String>> {
    let (mut entries, mut lines) = (fs::read_dir(path).await?, Vec::new());
    while let Some(entry) = entries.next_entry().await? {
        let length = entry.file_type().await?.is_file().then_some(entry.metadata().await?.len());
        let content = fs::read(entry.path()).await.ok();
        lines.push(format!("{:?} {length:?} {content:?}", entry.file_name()));
    }
    lines.sort();
    Ok(lines)
}
