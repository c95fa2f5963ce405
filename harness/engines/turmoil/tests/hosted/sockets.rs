//! What `net` does between hosts.

use std::time::Duration;

use stormglass_plan::fault::{Fault, Reset, Target};
use stormglass_plan::scenario::TimedFault;
use stormglass_turmoil::net::{TcpListener, TcpStream, UdpSocket};
use tokio::time::sleep;

use crate::ms;
use crate::script::{lines, scenario};

#[test]
fn a_host_binds_only_its_own_addresses() {
    let results = lines(&scenario().nodes(2), async |host| {
        let mut results = Vec::new();
        for address in ["n1:1", "localhost:2", "[::]:3", "n2:4", "[::1]:5", "n3:6"] {
            let bound = TcpListener::bind(address).await.and_then(|listener| listener.local_addr());
            results.push(bound.map_or_else(|error| error.to_string(), |address| address.to_string()));
        }
        Ok(if host.to_string() == "n1" { results } else { Vec::new() })
    });
    let expected = [
        "198.18.0.1:1",
        "127.0.0.1:2",
        "[::]:3",
        "198.18.0.2 cannot be bound: the address of this host is 198.18.0.1",
        "[::1]:5: simulated hosts have only IPv4 addresses",
        "no ip address found for a hostname: n3",
    ];
    assert_eq!(results, expected);
}

#[test]
fn a_reset_wakes_a_half_that_waits() {
    let reset = TimedFault::at(ms(1_000)).inject(Fault::Reset(Reset { from: Target::All, to: Target::All }));
    let errors = lines(&scenario().nodes(2).fault(reset), async |host| {
        let (reader, _writer) = match &host.to_string()[..] {
            "n1" => TcpListener::bind("n1:80").await?.accept().await?.0.into_split(),
            _ => TcpStream::connect("n1:80").await?.into_split(),
        };
        reader.readable().await?;
        Ok(vec![reader.try_read(&mut [0]).unwrap_err().to_string()])
    });
    assert_eq!(errors, ["the connection was reset"; 2]);
}

#[test]
fn a_partition_drops_datagrams_also_of_broadcasts_and_groups() {
    let cut = TimedFault::at(ms(1_000)).lasts(ms(1_000)).inject(crate::cut().inject);
    for target in ["n1:7", "255.255.255.255:7", "239.0.0.1:7"] {
        let received = lines(&scenario().nodes(2).fault(cut.clone()), move |host| async move {
            let socket = UdpSocket::bind("0.0.0.0:7").await?;
            if host.to_string() == "n1" {
                socket.join_multicast_v4([239, 0, 0, 1].into(), [0; 4].into())?;
                let mut received = Vec::new();
                while !received.contains(&2) {
                    socket.recv_buf(&mut received).await?;
                }
                return Ok(vec![format!("{received:?}")]);
            }
            socket.set_broadcast(true)?;
            for number in 0..3 {
                sleep(Duration::from_millis(800)).await;
                socket.send_to(&[number], target).await?;
            }
            Ok(Vec::new())
        });
        assert_eq!(received, ["[0, 2]"], "{target}");
    }
}

#[test]
#[cfg(all(feature = "http", feature = "hyper-client"))]
fn the_client_of_hyper_reaches_a_host_by_name() {
    use hyper_util::{client::legacy::Client, rt::TokioExecutor};
    let statuses = lines(&scenario().nodes(2), async |host| {
        if host.to_string() == "n1" {
            stormglass_turmoil::http::serve(80, axum::Router::new()).await?;
        }
        let client: Client<_, String> =
            Client::builder(TokioExecutor::new()).build(stormglass_turmoil::net::HttpConnector::new());
        assert!(client.get("https://n1:80/".parse()?).await.is_err());
        Ok(vec![client.get("http://n1/".parse()?).await?.status().to_string()])
    });
    assert_eq!(statuses, ["404 Not Found"]);
}
