//! An ordinary server with threads, sockets and files. It knows nothing about Stormglass.
//!
//! `GET /KEY` reads a value, `PUT /KEY/VALUE` writes one, and `PUT /KEY/VALUE/EXPECTED` compares and swaps.
#![allow(clippy::print_stdout, clippy::print_stderr, reason = "the output is the log")]

use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, ErrorKind, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::Mutex;

/// Keeps each value in a file of the working directory.
struct Store {
    /// The planted bug turns this off.
    syncs: bool,
}

impl Store {
    fn read(&self, key: u64) -> io::Result<Option<String>> {
        match fs::read_to_string(key.to_string()) {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
            read => read.map(Some),
        }
    }

    fn write(&self, key: u64, value: u64) -> io::Result<()> {
        fs::write("new", value.to_string())?;
        self.sync("new")?;
        fs::rename("new", key.to_string())?;
        self.sync(".")
    }

    fn sync(&self, path: &str) -> io::Result<()> {
        if self.syncs { File::open(path)?.sync_all() } else { Ok(()) }
    }

    /// Returns the status and the body of the answer.
    fn execute(&self, method: &str, numbers: &[u64]) -> io::Result<(u16, String)> {
        let status = match (method, numbers) {
            ("GET", &[key]) => return Ok(self.read(key)?.map_or((404, String::new()), |value| (200, value))),
            ("PUT", &[key, _, expected]) if self.read(key)? != Some(expected.to_string()) => 409,
            ("PUT", &[key, value] | &[key, value, _]) => self.write(key, value).map(|()| 200)?,
            _ => 400,
        };
        Ok((status, String::new()))
    }
}

fn serve(mut stream: &TcpStream, store: &Mutex<Store>) -> io::Result<()> {
    let lines = BufReader::new(stream).lines().take_while(|line| !line.as_ref().is_ok_and(String::is_empty));
    let head = lines.collect::<io::Result<Vec<_>>>()?.join(" ");
    let mut words = head.split(' ');
    let (method, path) = (words.next().unwrap_or_default(), words.next().unwrap_or_default());
    let numbers: Result<Vec<u64>, _> = path.split('/').skip(1).map(str::parse).collect();
    let store = store.lock().expect("no thread panics");
    let (status, body) = store.execute(method, &numbers.unwrap_or_default()).unwrap_or_else(|error| {
        // A value may be visible that is not durable, so no other thread may answer.
        eprintln!("the disk has failed: {error}");
        std::process::exit(1)
    });
    drop(store);
    stream.write_all(format!("HTTP/1.0 {status} \r\nContent-Length: {}\r\n\r\n{body}", body.len()).as_bytes())
}

fn main() -> io::Result<()> {
    let store = Store { syncs: std::env::args().all(|argument| argument != "--no-sync") };
    // An earlier process may have been killed before its sync.
    store.sync(".")?;
    let (store, listener) = (&Mutex::new(store), TcpListener::bind("0.0.0.0:8080")?);
    println!("listening on port 8080");
    std::thread::scope(|scope| {
        for stream in listener.incoming().flatten() {
            scope.spawn(move || serve(&stream, store));
        }
    });
    Ok(())
}
