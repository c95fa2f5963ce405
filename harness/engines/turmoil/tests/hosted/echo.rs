//! An echo server with several kinds of behaviour, and its clients.

use std::io::ErrorKind;

use serde::{Deserialize, Serialize};
use stormglass_core::prelude::*;
use stormglass_turmoil::net::{TcpListener, TcpStream};
use stormglass_turmoil::prelude::*;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::time::timeout;
use turmoil::net::UdpSocket;

/// The behaviour of the echo server and its clients.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub(crate) enum Behaviour {
    /// Uses one connection for each client, which reconnects only after a reset.
    #[default]
    Connected,
    /// Answers each datagram.
    Datagrams,
    /// A task of the server panics after a second.
    Panics,
    /// The server returns an error after a second.
    Fails,
    /// The clients return after a second.
    ClientsEnd,
    /// The server binds its port twice.
    ListensTwice,
    /// The server opens a socket of `tokio::net`.
    Outside,
    /// The server appends to a file for each request, and has a crash point before the reply.
    Counts,
    /// A task panics while many others wait for each other.
    PanicsAmongChannels,
    /// A task panics, and so does a destructor while it unwinds.
    PanicsTwice,
    /// A task holds two values whose destructors panic.
    PanicsTwiceInDrop,
    /// A task fails an assertion after the server has emitted an event.
    Asserts,
    /// A task reads a file with `tokio::fs`.
    ReadsRealFile,
    /// A task unwraps the results of its disk.
    UnwrapsDisk,
    /// A task holds a value whose destructor panics.
    PanicsInDrop,
    /// The server passes work to a thread.
    StartsThread,
    /// The server holds values whose destructors spawn tasks.
    SpawnsInDrop,
    /// The server holds a value whose destructor expects a working disk.
    FlushesInDrop,
    /// The server becomes leader three seconds after each boot, and emits an event.
    Leads,
}

/// A server that sends back what it receives.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Echo(pub(crate) Behaviour);

const PORT: u16 = 7;

impl Application for Echo {
    const NAME: &'static str = "echo";
    type Op = KvOp;
    type Ret = KvRet;
    type Event = String;

    fn serve(&self, host: ServerHost<Self>) -> impl Future<Output = Result<(), BoxError>> + 'static {
        let behaviour = self.0;
        async move {
            match behaviour {
                Behaviour::Connected | Behaviour::ClientsEnd => echo_streams().await,
                Behaviour::ListensTwice => {
                    let _first = TcpListener::bind(("0.0.0.0", PORT)).await?;
                    echo_streams().await
                }
                Behaviour::Outside => {
                    tokio::net::UdpSocket::bind("127.0.0.1:0").await?;
                    Ok(())
                }
                Behaviour::Datagrams => echo_datagrams().await,
                Behaviour::Panics => {
                    tokio::spawn(async {
                        tokio::time::sleep(std::time::Duration::from_secs(1)).await;
                        panic!("the echo task failed");
                    });
                    echo_streams().await
                }
                Behaviour::Fails => {
                    tokio::time::sleep(std::time::Duration::from_secs(1)).await;
                    Err("the echo server failed".into())
                }
                Behaviour::Counts => count(&host).await,
                Behaviour::PanicsAmongChannels => panic_among_channels().await,
                Behaviour::PanicsTwice => {
                    let task = async {
                        let _guard = OnDrop(|| panic!("the guard was not released"));
                        panic!("the echo task failed");
                    };
                    tokio::spawn(task).await?
                }
                Behaviour::PanicsTwiceInDrop => {
                    let guard = || OnDrop(|| panic!("the guard was not released"));
                    tokio::spawn(hold([guard(), guard()])).await?
                }
                Behaviour::Asserts => {
                    host.emit("about to compare");
                    let servers = host.servers().len();
                    Ok(tokio::spawn(async move { assert!(servers > 1, "too few servers") }).await?)
                }
                Behaviour::ReadsRealFile => Ok(tokio::spawn(tokio::fs::read("missing")).await?.map(drop)?),
                Behaviour::UnwrapsDisk => {
                    let disk = host.disk();
                    tokio::spawn(async move {
                        let append =
                            || disk.with(|disk| disk.open("log").and_then(|log| disk.append(log, b"+")));
                        for _ in 0..10 {
                            append().unwrap();
                        }
                    });
                    echo_streams().await
                }
                Behaviour::StartsThread => Ok(tokio::task::spawn_blocking(|| ()).await?),
                Behaviour::PanicsInDrop => {
                    tokio::spawn(hold(OnDrop(|| panic!("the guard was not released")))).await?
                }
                Behaviour::SpawnsInDrop => {
                    let spawns = || OnDrop(|| drop(tokio::spawn(async {})));
                    hold([spawns(), spawns()]).await
                }
                Behaviour::FlushesInDrop => {
                    hold(OnDrop(|| host.disk().with(|disk| disk.open("log").map(drop)).unwrap())).await
                }
                Behaviour::Leads => {
                    tokio::time::sleep(std::time::Duration::from_secs(3)).await;
                    host.set_role(Role::LEADER);
                    host.emit("elected");
                    hold(()).await
                }
            }
        }
    }

    fn client(&self, host: ClientHost<Self>) -> impl Future<Output = Result<(), BoxError>> + 'static {
        let behaviour = self.0;
        async move {
            match behaviour {
                Behaviour::Datagrams | Behaviour::Counts => call(&host).await,
                Behaviour::ClientsEnd => {
                    timeout(std::time::Duration::from_secs(1), talk(&host)).await.unwrap_or(Ok(()))
                }
                _ => talk(&host).await,
            }
        }
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Hosted<Echo>>>> {
        vec![Box::new(ElectedOnce::default())]
    }

    fn roles() -> &'static [Role] {
        &[Role::LEADER]
    }
}

/// Rejects the second event of a leader.
#[derive(Clone, Default)]
struct ElectedOnce {
    elected: bool,
}

impl Monitor<Hosted<Echo>> for ElectedOnce {
    fn name(&self) -> &'static str {
        "elected-once"
    }

    fn on_event(
        &mut self,
        _: Time,
        node: NodeId,
        event: &HostEvent<String>,
        view: &dyn View<Hosted<Echo>>,
    ) -> Verdict {
        let HostEvent::Emitted(event) = event else { return Verdict::Ok };
        let leads = view.node(node).is_some_and(|node| node.role() == Role::LEADER);
        if leads && std::mem::replace(&mut self.elected, true) {
            return Violation::new(self.name(), format!("{node} was {event} twice")).into();
        }
        Verdict::Ok
    }
}

struct OnDrop<F: Fn()>(F);

impl<F: Fn()> Drop for OnDrop<F> {
    fn drop(&mut self) {
        self.0();
    }
}

async fn hold<T>(_value: T) -> Result<(), BoxError> {
    std::future::pending().await
}

async fn panic_among_channels() -> Result<(), BoxError> {
    for _ in 0..8 {
        let (senders, receivers): (Vec<_>, Vec<_>) =
            (0..8).map(|_| tokio::sync::oneshot::channel::<()>()).unzip();
        tokio::spawn(hold(senders));
        receivers.into_iter().for_each(|receiver| drop(tokio::spawn(receiver)));
    }
    tokio::time::sleep(std::time::Duration::from_secs(1)).await;
    tokio::spawn(async { panic!("the echo task failed") }).await?
}

async fn echo_streams() -> Result<(), BoxError> {
    let listener = TcpListener::bind(("0.0.0.0", PORT)).await?;
    loop {
        let (mut stream, _) = listener.accept().await?;
        tokio::spawn(async move {
            let mut byte = [0];
            while stream.read_exact(&mut byte).await.is_ok() && stream.write_all(&byte).await.is_ok() {}
        });
    }
}

async fn echo_datagrams() -> Result<(), BoxError> {
    let socket = UdpSocket::bind(("0.0.0.0", PORT)).await?;
    let mut byte = [0];
    loop {
        let (_, from) = socket.recv_from(&mut byte).await?;
        socket.send_to(&byte, from).await?;
    }
}

/// Appends a byte to the file at every boot and for every request.
async fn count(host: &ServerHost<Echo>) -> Result<(), BoxError> {
    let disk = host.disk();
    let file = disk.with(|disk| disk.open("count"))?;
    disk.sync_directory().await?;
    let add = async || {
        disk.with(|disk| disk.append(file, b"+"))?;
        disk.sync(file).await
    };
    add().await?;
    host.emit(format!("up after {}", disk.with(|disk| Ok(disk.len(file)))?));
    let socket = UdpSocket::bind(("0.0.0.0", PORT)).await?;
    let mut byte = [0];
    loop {
        let (_, from) = socket.recv_from(&mut byte).await?;
        add().await?;
        host.point("counted").await;
        socket.send_to(&byte, from).await?;
    }
}

/// Uses one connection until it is reset.
async fn talk(host: &ClientHost<Echo>) -> Result<(), BoxError> {
    let mut stream = connect(host).await;
    loop {
        let _op = host.next().await;
        let mut byte = [7];
        let exchange = async {
            stream.write_all(&byte).await?;
            stream.read_exact(&mut byte).await
        };
        match exchange.await {
            Ok(_) => host.complete(Outcome::Ok(KvRet::Value(None))),
            Err(error) if error.kind() == ErrorKind::ConnectionReset => {
                host.complete(Outcome::Info(error.to_string().into()));
                stream = connect(host).await;
            }
            Err(error) => return Err(error.into()),
        }
    }
}

async fn connect(host: &ClientHost<Echo>) -> TcpStream {
    loop {
        match TcpStream::connect((host.servers()[0].1, PORT)).await {
            Ok(stream) => return stream,
            Err(_) => tokio::time::sleep(std::time::Duration::from_millis(10)).await,
        }
    }
}

async fn call(host: &ClientHost<Echo>) -> Result<(), BoxError> {
    let socket = UdpSocket::bind(("0.0.0.0", PORT)).await?;
    let mut byte = [7];
    loop {
        let _op = host.next().await;
        socket.send_to(&byte, (host.servers()[0].1, PORT)).await?;
        let reply = timeout(std::time::Duration::from_millis(100), socket.recv_from(&mut byte)).await;
        host.complete(match reply {
            Ok(_) => Outcome::Ok(KvRet::Value(None)),
            Err(_) => Outcome::Fail("no reply".into()),
        });
    }
}
