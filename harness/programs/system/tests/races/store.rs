//! The store of `store.c` in Rust.

use std::io::{BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::Mutex;

static TABLE: Mutex<[Option<u64>; 16]> = Mutex::new([None; 16]);

fn put(key: usize, value: u64, is_racy: bool) {
    let mut table = TABLE.lock().unwrap();
    let mut copy = *table;
    copy[key] = Some(value);
    if is_racy {
        drop(table);
        table = TABLE.lock().unwrap();
    }
    *table = copy;
}

fn serve(mut stream: &TcpStream, is_racy: bool) -> Option<()> {
    let mut body = String::new();
    for line in BufReader::new(stream).lines() {
        match line.ok()?.split([' ', '/']).collect::<Vec<_>>()[..] {
            ["PUT", _, key, value, ..] => put(key.parse::<usize>().ok()? % 16, value.parse().ok()?, is_racy),
            ["GET", _, key, ..] => {
                let value = TABLE.lock().unwrap()[key.parse::<usize>().ok()? % 16];
                body = value.map(|value| value.to_string()).unwrap_or_default();
            }
            [""] => {
                let answer = format!("HTTP/1.1 200 OK\r\nContent-Length: {}\r\n\r\n{body}", body.len());
                stream.write_all(answer.as_bytes()).ok()?;
                body.clear();
            }
            _ => {}
        }
    }
    Some(())
}

fn main() {
    let is_racy = std::env::args().any(|argument| argument == "racy");
    for stream in TcpListener::bind("0.0.0.0:8000").unwrap().incoming().flatten() {
        std::thread::spawn(move || serve(&stream, is_racy));
    }
}
