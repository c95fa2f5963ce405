//! As much of HTTP/1.1 as the service needs: messages with a `Content-Length`, on connections that stay open.

use std::io;

use tokio::io::{AsyncBufRead, AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;

/// The limits of a message, in bytes.
const LONGEST_HEAD: u64 = 8 << 10;
const LONGEST_BODY: usize = 16 << 20;

/// A request or a response.
#[derive(Debug, PartialEq)]
pub(crate) struct Message {
    /// The first line: `GET /kv/1 HTTP/1.1`.
    pub(crate) start: String,
    /// Whether the sender has asked to close the connection.
    pub(crate) is_last: bool,
    pub(crate) body: String,
}

pub(crate) struct Connection(BufReader<TcpStream>);

impl Connection {
    pub(crate) fn new(stream: TcpStream) -> io::Result<Connection> {
        stream.set_nodelay(true)?;
        Ok(Connection(BufReader::new(stream)))
    }

    /// Sends a message. `head` is its first line, and any headers besides the length.
    pub(crate) async fn send(&mut self, head: &str, body: &str) -> io::Result<()> {
        let message = format!("{head}\r\nContent-Length: {}\r\n\r\n{body}", body.len());
        self.0.write_all(message.as_bytes()).await
    }

    pub(crate) async fn receive(&mut self) -> io::Result<Message> {
        read_message(&mut self.0).await
    }
}

async fn read_message(input: &mut (impl AsyncBufRead + Unpin)) -> io::Result<Message> {
    let mut head = input.take(LONGEST_HEAD);
    let start = read_line(&mut head).await?;
    let (mut len, mut is_last) = (0, false);
    while let Some((name, value)) = read_line(&mut head).await?.to_ascii_lowercase().split_once(':') {
        match name {
            "content-length" => len = value.trim().parse().map_err(|_| io::ErrorKind::InvalidData)?,
            "connection" => is_last = value.trim() == "close",
            "transfer-encoding" => return Err(io::ErrorKind::InvalidData.into()),
            _ => {}
        }
    }
    if len > LONGEST_BODY {
        return Err(io::ErrorKind::InvalidData.into());
    }
    let mut body = vec![0; len];
    input.read_exact(&mut body).await?;
    Ok(Message { start, is_last, body: String::from_utf8(body).map_err(|_| io::ErrorKind::InvalidData)? })
}

async fn read_line(input: &mut (impl AsyncBufRead + Unpin)) -> io::Result<String> {
    let mut line = String::new();
    input.read_line(&mut line).await?;
    Ok(line.strip_suffix("\r\n").ok_or(io::ErrorKind::UnexpectedEof)?.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    const REQUEST: &str = "PUT /kv/1 HTTP/1.1\r\nContent-Length: 2\r\nConnection: Close\r\n\r\n42";

    #[tokio::test]
    async fn a_message_ends_after_its_length() {
        let message = read_message(&mut format!("{REQUEST}GET").as_bytes()).await.unwrap();
        assert_eq!(message, Message { start: "PUT /kv/1 HTTP/1.1".into(), is_last: true, body: "42".into() });
    }

    #[tokio::test]
    async fn a_message_that_is_cut_off_is_an_error() {
        for len in 0..REQUEST.len() {
            assert!(read_message(&mut &REQUEST.as_bytes()[..len]).await.is_err(), "{len} bytes");
        }
    }
}
