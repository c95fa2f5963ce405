//! Ordinary tests with a race each, and their correct versions. `races.rs` builds this file as a crate.
#![cfg(test)]

use std::sync::atomic::{AtomicU64, Ordering::SeqCst};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::net::{TcpListener, TcpStream};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn connects_before_bind() {
    let address = std::net::TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    tokio::spawn(async move { TcpListener::bind(address).await.unwrap().accept().await });
    TcpStream::connect(address).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sleeps_instead_of_waiting() {
    let done = Arc::new(AtomicU64::new(0));
    let flag = done.clone();
    tokio::task::spawn_blocking(move || flag.store(1, SeqCst));
    tokio::time::sleep(Duration::from_millis(2)).await;
    assert_eq!(done.load(SeqCst), 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn locks_twice() {
    let count = Arc::new(Mutex::new(0));
    let tasks = [count.clone(), count.clone()].map(|count| {
        tokio::spawn(async move {
            for _ in 0..5000 {
                let seen = *count.lock().unwrap();
                *count.lock().unwrap() = seen + 1;
            }
        })
    });
    for task in tasks {
        task.await.unwrap();
    }
    assert_eq!(*count.lock().unwrap(), 10_000);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn reads_before_flush() {
    use tokio::io::AsyncWriteExt;
    let path = std::env::temp_dir().join(format!("flush-{}", std::process::id()));
    tokio::fs::File::create(&path).await.unwrap().write_all(b"x").await.unwrap();
    let read = tokio::fs::read(&path).await.unwrap();
    std::fs::remove_file(path).unwrap();
    assert_eq!(read, b"x");
}

mod correct {
    use super::*;

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn connects_before_bind() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        tokio::spawn(async move { listener.accept().await });
        TcpStream::connect(address).await.unwrap();
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn sleeps_instead_of_waiting() {
        let done = Arc::new(AtomicU64::new(0));
        let flag = done.clone();
        let task = tokio::task::spawn_blocking(move || flag.store(1, SeqCst));
        tokio::time::timeout(Duration::from_secs(1), task).await.unwrap().unwrap();
        assert_eq!(done.load(SeqCst), 1);
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn sleeps_generously() {
        let done = Arc::new(AtomicU64::new(0));
        let flag = done.clone();
        tokio::task::spawn_blocking(move || flag.store(1, SeqCst));
        tokio::time::sleep(Duration::from_millis(50)).await;
        assert_eq!(done.load(SeqCst), 1);
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn locks_twice() {
        let count = Arc::new(Mutex::new(0));
        let tasks = [count.clone(), count.clone()]
            .map(|count| tokio::spawn(async move { (0..5000).for_each(|_| *count.lock().unwrap() += 1) }));
        for task in tasks {
            task.await.unwrap();
        }
        assert_eq!(*count.lock().unwrap(), 10_000);
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn reads_before_flush() {
        use tokio::io::AsyncWriteExt;
        let path = std::env::temp_dir().join(format!("flush-{}", std::process::id()));
        let mut file = tokio::fs::File::create(&path).await.unwrap();
        file.write_all(b"x").await.unwrap();
        file.flush().await.unwrap();
        assert_eq!(tokio::fs::read(&path).await.unwrap(), b"x");
    }
}
