//! Resolves names, and translates the addresses that turmoil does not accept.

use std::collections::BTreeMap;
use std::io::{self, ErrorKind};
use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use super::ToSocketAddrs;
use super::waiters::at_once;
use crate::current::CurrentHost;

/// Resolves an address, `localhost` or the name of a host, with a port: `n1:80`. Other names are an error.
pub async fn lookup_host<T: ToSocketAddrs>(host: T) -> io::Result<impl Iterator<Item = SocketAddr>> {
    resolve(host).map(std::iter::once)
}

/// Adds names to turmoil's DNS, which chooses their addresses itself. Returns the true address for each of these placeholders.
pub(crate) fn register_names(
    sim: &turmoil::Sim<'_>,
    hosts: impl Iterator<Item = (String, IpAddr)>,
) -> BTreeMap<IpAddr, IpAddr> {
    let names = hosts.chain([("localhost".to_owned(), Ipv4Addr::LOCALHOST.into())]);
    names.map(|(name, address)| (sim.lookup(name), address)).collect()
}

pub(super) fn resolve(address: impl ToSocketAddrs) -> io::Result<SocketAddr> {
    if !turmoil::in_simulation() {
        let why = "`stormglass_turmoil::net` works only in the tasks of an application on turmoil";
        return Err(io::Error::new(ErrorKind::Unsupported, why));
    }
    let found = at_once(turmoil::net::lookup_host(address))?.next().ok_or(ErrorKind::NotFound)?;
    let named = CurrentHost::get().and_then(|host| host.placeholders.get(&found.ip()).copied());
    Ok(named.map_or(found, |ip| SocketAddr::new(ip, found.port())))
}

/// The address to connect or send to. As on Linux, the unspecified address means this host.
pub(super) fn destination(address: impl ToSocketAddrs) -> io::Result<SocketAddr> {
    let address = resolve(address)?;
    match address.ip() {
        ip if ip.is_unspecified() => Ok((Ipv4Addr::LOCALHOST, address.port()).into()),
        IpAddr::V6(_) if CurrentHost::get().is_some() => Err(no_ipv6(address)),
        _ => Ok(address),
    }
}

/// The address that turmoil must bind. It accepts neither the host's own address nor `[::]`.
pub(super) fn bindable(address: SocketAddr) -> io::Result<SocketAddr> {
    let Some(host) = CurrentHost::get() else { return Ok(address) };
    match address.ip() {
        ip if ip.is_unspecified() || ip == host.address => Ok((Ipv4Addr::UNSPECIFIED, address.port()).into()),
        IpAddr::V6(_) => Err(no_ipv6(address)),
        ip if ip.is_loopback() => Ok(address),
        ip => {
            let why = format!("{ip} cannot be bound: the address of this host is {}", host.address);
            Err(io::Error::new(ErrorKind::AddrNotAvailable, why))
        }
    }
}

fn no_ipv6(address: SocketAddr) -> io::Error {
    io::Error::new(
        ErrorKind::AddrNotAvailable,
        format!("{address}: simulated hosts have only IPv4 addresses"),
    )
}
