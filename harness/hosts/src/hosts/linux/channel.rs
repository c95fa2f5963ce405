//! How a process talks to its simulation. Each question is a connection of its own.

use std::io::{self, Read, Write};
use std::net::Shutdown;
use std::os::linux::net::SocketAddrExt;
use std::os::unix::net::{SocketAddr, UnixStream};

use stormglass_programs::closures::CHANNEL;
use tokio::io::AsyncReadExt;

/// Sends words that need no answer.
pub(in crate::hosts) fn tell(words: &[&str]) {
    sure(send(words));
}

/// Blocks the thread until the answer comes.
pub(in crate::hosts) fn ask_now(words: &[&str]) -> String {
    let mut answer = String::new();
    sure(send(words).and_then(|mut stream| stream.read_to_string(&mut answer)));
    answer
}

/// Asks at once. Dropping the future withdraws the question.
pub(in crate::hosts) fn ask(words: &[&str]) -> impl Future<Output = String> + use<> {
    let stream = sure(send(words));
    async move {
        let mut stream =
            sure(stream.set_nonblocking(true).and_then(|()| tokio::net::UnixStream::from_std(stream)));
        let mut answer = String::new();
        sure(stream.read_to_string(&mut answer).await);
        answer
    }
}

fn send(words: &[&str]) -> io::Result<UnixStream> {
    let mut stream = UnixStream::connect_addr(&SocketAddr::from_abstract_name(CHANNEL)?)?;
    stream.write_all(
        words.iter().map(|word| word.replace('\0', "\\0") + "\0").collect::<String>().as_bytes(),
    )?;
    stream.shutdown(Shutdown::Write)?;
    Ok(stream)
}

/// A lost report could hide a failure, and a panic would need this channel too.
#[expect(clippy::print_stderr, reason = "this is the log of the host")]
fn sure<T>(result: io::Result<T>) -> T {
    result.unwrap_or_else(|error| {
        eprintln!("the simulation cannot be reached: {error}");
        std::process::abort()
    })
}
