//! Sockets on loopback. They talk only to each other.

use std::future::poll_fn;
use std::io::{self, IoSlice, IoSliceMut};
use std::sync::Arc;

use tokio::io::{AsyncReadExt, AsyncWriteExt, Interest, ReadBuf};

use super::net::{TcpListener, TcpSocket, TcpStream, ToSocketAddrs, UdpSocket, lookup_host, tcp};
use crate::script::Output;

const ANY_PORT: &str = "127.0.0.1:0";

async fn pair(address: impl ToSocketAddrs) -> io::Result<(TcpStream, TcpStream)> {
    let listener = TcpListener::bind(address).await?;
    let (client, (server, _)) =
        tokio::try_join!(TcpStream::connect(listener.local_addr()?), listener.accept())?;
    Ok((client, server))
}

pub(crate) async fn listeners() -> Output {
    let mut out = Vec::new();
    let socket = TcpSocket::new_v4()?;
    show!(out: socket.local_addr(), socket.reuseaddr(), socket.set_reuseaddr(true), socket.reuseaddr());
    show!(out: socket.bind(ANY_PORT.parse()?), socket.bind(ANY_PORT.parse()?));
    let listener = socket.listen(8)?;
    let address = listener.local_addr()?;
    show!(out: TcpListener::bind(address).await, TcpListener::bind("127.0.0.1").await, TcpListener::bind("127.0.0.1:x").await);
    show!(out: listener.set_ttl(0), listener.set_ttl(256), listener.set_ttl(9), listener.ttl());
    show!(out: lookup_host(("127.0.0.1", 7)).await.map(Vec::from_iter));
    for nodelay in [false, true] {
        let socket = TcpSocket::new_v4()?;
        socket.set_nodelay(nodelay)?;
        let (client, (server, from)) =
            tokio::try_join!(socket.connect(address), poll_fn(|cx| listener.poll_accept(cx)))?;
        show!(out: client.nodelay(), client.local_addr().map(|it| it == from), server.local_addr().map(|it| it == address));
        // The port of a client has no listener.
        show!(out: TcpStream::connect(from).await);
    }
    Ok(out)
}

pub(crate) async fn streams() -> Output {
    let (mut out, mut buffer, mut rest) = (Vec::new(), [0; 2], Vec::new());
    let (mut client, mut server) = pair(ANY_PORT).await?;
    show!(out: server.try_read(&mut buffer), client.ready(Interest::READABLE | Interest::WRITABLE).await);
    show!(out: client.try_write_vectored(&[IoSlice::new(b"abc"), IoSlice::new(b"defg")]));
    show!(out: server.peek(&mut buffer).await, Ok(buffer), server.try_read(&mut buffer), Ok(buffer));
    show!(out: server.try_read_vectored(&mut [IoSliceMut::new(&mut [0]), IoSliceMut::new(&mut buffer)]), Ok(buffer));
    show!(out: server.try_read_buf(&mut rest), Ok(&rest), server.try_read(&mut buffer));
    show!(out: client.shutdown().await, client.shutdown().await, client.write(b"late").await);
    show!(out: server.ready(Interest::READABLE).await, server.read(&mut buffer).await, server.peek(&mut buffer).await);
    show!(out: server.write_u8(7).await, poll_fn(|cx| client.poll_read_ready(cx)).await, client.read_u8().await);
    // A close with unread bytes resets the connection.
    let (mut client, server) = pair(ANY_PORT).await?;
    show!(out: client.write(b"unread").await, server.peek(&mut buffer).await);
    drop(server);
    show!(out: client.read(&mut buffer).await, client.write(b"more").await);
    Ok(out)
}

pub(crate) async fn halves() -> Output {
    let (mut out, mut text) = (Vec::new(), String::new());
    let (client, server) = pair(ANY_PORT).await?;
    let ((reader, writer), (other_reader, other_writer)) = (client.into_split(), server.into_split());
    let tcp::ReuniteError(mut reader, other_writer) = reader.reunite(other_writer).unwrap_err();
    let mut server = other_writer.reunite(other_reader)?;
    let echo = tokio::spawn(async move {
        let (mut reader, mut writer) = server.split();
        tokio::io::copy(&mut reader, &mut writer).await
    });
    show!(out: writer.writable().await, writer.try_write(b"echo"), reader.peek(&mut [0; 1]).await);
    drop(writer);
    show!(out: reader.read_to_string(&mut text).await, Ok(&text), echo.await?);
    Ok(out)
}

pub(crate) async fn waiting_tasks() -> Output {
    let mut out = Vec::new();
    let (mut client, server) = pair(ANY_PORT).await?;
    let server = Arc::new(server);
    let tasks =
        [server.clone(), server.clone()].map(|server| tokio::spawn(async move { server.readable().await }));
    tokio::task::yield_now().await;
    show!(out: server.try_read(&mut [0]), client.write_u8(1).await);
    for task in tasks {
        show!(out: task.await?);
    }
    // The writer fills all buffers, and can continue when the reader has emptied them.
    let sent: usize = std::iter::from_fn(|| client.try_write(&[0; 4_096]).ok()).sum();
    let (mut server, mut received) = (Arc::into_inner(server).unwrap(), vec![0; sent + 1]);
    let writer = tokio::spawn(async move { client.writable().await });
    show!(out: server.read_exact(&mut received).await.map(drop), writer.await?);
    Ok(out)
}

pub(crate) async fn datagrams() -> Output {
    let (mut out, mut buffer, mut grown) = (Vec::new(), [0; 3], Vec::new());
    let (one, two, stranger) =
        tokio::try_join!(UdpSocket::bind(ANY_PORT), UdpSocket::bind(ANY_PORT), UdpSocket::bind(ANY_PORT))?;
    let (from, to) = (one.local_addr()?, two.local_addr()?);
    show!(out: UdpSocket::bind(to).await, one.peer_addr(), one.send(b"x").await, two.try_recv(&mut buffer), one.broadcast());
    show!(out: one.send_to(&vec![0; 65_508], to).await, one.send_to(b"too long", to).await);
    show!(out: two.peek_sender().await.map(|it| it == from), two.peek(&mut buffer[..1]).await, Ok(buffer));
    show!(out: two.recv_from(&mut buffer).await.map(|(length, it)| (length, it == from)), Ok(buffer), two.try_recv(&mut buffer));
    show!(out: one.connect(to).await, two.connect(from).await, stranger.send_to(b"no", to).await);
    show!(out: one.send(b"").await, two.recv(&mut buffer).await);
    show!(out: one.try_send(b"grown"), two.recv_buf(&mut grown).await, Ok(&grown));
    show!(out: one.send(b"xyz").await, poll_fn(|cx| two.poll_recv(cx, &mut ReadBuf::new(&mut buffer))).await, Ok(buffer));
    Ok(out)
}
