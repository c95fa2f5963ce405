//! Answers that are hard to get from a real server.

use stormglass_programs::probes::{Login, Reply, Session, Step, Task};

#[test]
fn a_password_that_the_server_repeats_is_removed() {
    let login = Login { password: Some("s3cret".into()), ..Login::default() };
    for (answer, text) in [
        ("-WRONGPASS s3cret is wrong\r\n", "WRONGPASS *** is wrong"),
        ("-ERR unknown command 'AUTH', with args beginning with: 's3c'\r\n", "ERR unknown command 'AUTH'"),
    ] {
        let mut session = (crate::probes::kind("redis").open)(&login, 0);
        session.begin(Task::LogIn);
        assert_eq!(session.receive(answer.as_bytes()), Step::Done(Reply::Denied(text.into())));
    }
}

#[test]
fn a_write_whose_commit_fails_is_not_acknowledged() {
    let mut session = begin("postgres", Task::Write(1));
    assert_eq!(session.receive(b"C\0\0\0\x0fINSERT 0 1\0"), Step::Send(Vec::new()));
    assert_eq!(session.receive(b"E\0\0\0\x12C53100\0Mfull\0\0"), Step::Done(Reply::Failed("full".into())));
}

#[test]
fn an_error_after_some_rows_discards_them() {
    let answer = b"\x01\0\0\x01\x01\x01\0\0\x02\xfe\x02\0\0\x03\x017\x07\0\0\x04\xff\x1d\x04stop";
    assert_eq!(begin("mysql", Task::ReadAll).receive(answer), Step::Done(Reply::Failed("stop".into())));
}

#[test]
fn a_response_that_is_no_complete_range_is_a_failure() {
    for body in ["{}", "<html>", r#"{"header":{},"count":"2"}"#] {
        let answer = format!("HTTP/1.1 200 OK\r\nContent-Length: {}\r\n\r\n{body}", body.len());
        assert!(is_failure(&begin("etcd", Task::ReadAll).receive(answer.as_bytes())), "{body}");
    }
}

#[test]
fn an_endless_answer_is_a_failure() {
    let mut session = begin("postgres", Task::ReadAll);
    let notice = [&b"N\0\x10\0\x04"[..], &vec![0; 1 << 20]].concat();
    assert!((0..20).any(|_| is_failure(&session.receive(&notice))));
}

#[test]
fn a_huge_length_fails_at_once() {
    for (name, answer) in [
        ("postgres", &b"D\xff\xff\xff\xff"[..]),
        ("mysql", b"\xff\xff\xff"),
        ("redis", b"*1\r\n$18446744073709551615\r\n"),
        ("mongodb", b"\xff\xff\xff\xff"),
        ("etcd", b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nffffffffffffffff\r\n"),
    ] {
        assert!(is_failure(&begin(name, Task::ReadAll).receive(answer)), "{name}");
    }
}

#[test]
fn a_late_answer_does_not_acknowledge_the_next_write() {
    let mut session = begin("redis", Task::Write(1));
    assert!(is_failure(&session.begin(Task::Write(2))));
    assert!(is_failure(&session.receive(b":1\r\n")));
}

fn begin(name: &str, task: Task) -> Box<dyn Session> {
    let mut session = (crate::probes::kind(name).open)(&Login::default(), 0);
    session.begin(task);
    session
}

fn is_failure(step: &Step) -> bool {
    matches!(step, Step::Done(Reply::Failed(_)))
}
