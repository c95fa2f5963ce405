//! Packets as text, for traces and pages.

use std::net::SocketAddr;

use turmoil::{Protocol, Segment};

/// The most bytes of a payload that are shown.
const SHOWN: usize = 200;

/// The content of a packet, then its ports: `GET /a HTTP/1.1 (TCP 49152 → 80, 41 bytes)`.
pub(crate) fn describe((from, to): (SocketAddr, SocketAddr), protocol: &Protocol) -> String {
    let ports = format!("{} → {}", from.port(), to.port());
    let data = |name, bytes: &[u8]| format!("{} ({name} {ports}, {} bytes)", payload(bytes), bytes.len());
    match protocol {
        Protocol::Tcp(Segment::Syn(_)) => format!("SYN (TCP {ports})"),
        Protocol::Tcp(Segment::Fin(_)) => format!("FIN (TCP {ports})"),
        Protocol::Tcp(Segment::Rst) => format!("RST (TCP {ports})"),
        Protocol::Tcp(Segment::Data(_, bytes)) => data("TCP", bytes),
        Protocol::Udp(datagram) => data("UDP", &datagram.0),
    }
}

/// Leaves out the headers of HTTP, which would hide the body.
fn payload(bytes: &[u8]) -> String {
    match (find(bytes, b"\r\n"), find(bytes, b"\r\n\r\n")) {
        (Some(line), Some(head)) if find(&bytes[..line], b"HTTP/1.").is_some() => {
            format!("{} {}", escaped(&bytes[..line]), escaped(&bytes[head + 4..])).trim_end().to_owned()
        }
        _ => escaped(bytes),
    }
}

fn escaped(bytes: &[u8]) -> String {
    let text = bytes[..bytes.len().min(SHOWN)].escape_ascii().to_string().replace("\\\"", "\"");
    if bytes.len() > SHOWN { text + "…" } else { text }
}

fn find(bytes: &[u8], part: &[u8]) -> Option<usize> {
    bytes.windows(part.len()).position(|window| window == part)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_payload_is_one_short_line_without_http_headers() {
        assert_eq!(payload(b"PUT /a HTTP/1.1\r\nhost: n1\r\n\r\n{\"a\":1}"), "PUT /a HTTP/1.1 {\"a\":1}");
        assert_eq!(payload(b"\x1b\xff\r\n\r\n"), r"\x1b\xff\r\n\r\n");
        assert_eq!(payload(&[b'a'; 999]), "a".repeat(SHOWN) + "…");
    }
}
