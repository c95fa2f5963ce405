//! The first line of a message of HTTP or Redis.

use std::borrow::Cow;

/// So many elements of an array are read.
const WORDS: usize = 12;

/// `None` for other protocols. A command of Redis is written as one would type it, without its password.
pub(super) fn of(mut bytes: &[u8]) -> Option<Cow<'_, [u8]>> {
    let first = line(&mut bytes).filter(|first| !first.is_empty())?;
    if first.starts_with(b"HTTP/1.") || first.ends_with(b" HTTP/1.1") || first.ends_with(b" HTTP/1.0") {
        return Some(first.into());
    }
    if first.len() > 1 && b"+-:".contains(&first[0]) && first.iter().all(|byte| (b' '..=b'~').contains(byte))
    {
        return Some(first.into());
    }
    let (mut next, mut left, mut words) = (Some(first), 1_usize, Vec::<&[u8]>::new());
    while let Some((kind, rest)) =
        next.filter(|_| left > 0 && words.len() < WORDS).and_then(<[u8]>::split_first)
    {
        left -= 1;
        match (kind, str::from_utf8(rest).ok().and_then(|it| it.parse::<i32>().ok())) {
            (b'*' | b'$', Some(..0)) => words.push(b"(nil)"),
            (b'*', Some(count)) => left += count as usize,
            (b'$', Some(len)) => {
                let (word, rest) = bytes.split_at(bytes.len().min(len as usize));
                words.push(word);
                bytes = rest.get(2..).unwrap_or_default();
            }
            (b'+' | b'-' | b':', _) => words.push(rest),
            _ => return None,
        }
        next = line(&mut bytes);
    }
    words.extend((left > 0).then_some(&b"..."[..]));
    super::credentials::mask_command(&mut words);
    (!words.is_empty()).then(|| words.join(&b' ').into())
}

fn line<'b>(bytes: &mut &'b [u8]) -> Option<&'b [u8]> {
    let (line, rest) = bytes.split_at(bytes.windows(2).take(8 << 10).position(|pair| pair == b"\r\n")?);
    *bytes = &rest[2..];
    Some(line)
}

#[cfg(test)]
mod tests {
    #[test]
    fn requests_and_answers_are_one_line() {
        for (bytes, line) in [
            ("PUT /k1 HTTP/1.1\r\nHost: n1\r\n\r\n5", Some("PUT /k1 HTTP/1.1")),
            ("HTTP/1.1 503 Service Unavailable\r\n\r\n", Some("HTTP/1.1 503 Service Unavailable")),
            ("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$2\r\n17\r\n*1\r\n$4\r\nPING\r\n", Some("SET k 17")),
            ("*2\r\n*1\r\n:5\r\n$-1\r\n", Some("5 (nil)")),
            ("*2\r\n$9\r\nab", Some("ab ...")),
            ("-READONLY You can't write\r\n", Some("-READONLY You can't write")),
            ("*2\r\n$4\r\nAUTH\r\n$4\r\nword\r\n", Some("AUTH ***")),
            ("*5\r\n$5\r\nhello\r\n$1\r\n3\r\n$4\r\nauth\r\n$1\r\na\r\n$4\r\nwo", Some("hello 3 auth ***")),
            ("hello\r\n", None),
            ("*x\r\n", None),
            ("\r\n", None),
        ] {
            assert_eq!(super::of(bytes.as_bytes()).as_deref(), line.map(str::as_bytes), "{bytes:?}");
        }
    }
}
