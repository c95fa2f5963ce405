//! The addresses of sockets, as programs write and read them.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

use nix::errno::Errno;

use super::call::{Call, HERE};
use crate::descriptors::unix::{Binding, SocketId};
use crate::fs::Kind;
use crate::net::as_ipv6;
use crate::paths::Follow;

const LONGEST: u32 = 128;
const LONGEST_UNIX: usize = 110;

/// The bytes of a `struct sockaddr`.
#[derive(Clone, Debug, Default)]
pub(super) struct Address(pub(super) Vec<u8>);

impl Address {
    pub(super) fn read(call: &Call<'_>, at: u64, len: u64) -> Result<Address, Errno> {
        let mut bytes =
            vec![0; Some(len as u32).filter(|&len| len <= LONGEST).ok_or(Errno::EINVAL)? as usize];
        call.memory.read(at, &mut bytes).map(|()| Address(bytes))
    }

    /// Writes as much as fits, and the whole length. The address `at` may be null.
    pub(super) fn write(&self, call: &Call<'_>, at: u64, len_at: u64) -> Result<(), Errno> {
        if at == 0 {
            return Ok(());
        }
        let room = usize::try_from(call.read_int(len_at)?).map_err(|_| Errno::EINVAL)?;
        call.memory.write(at, &self.0[..room.min(self.0.len())])?;
        call.write_int(len_at, self.0.len() as i32)
    }

    /// An IPv6 socket sees an IPv4 address as a mapped one.
    pub(super) fn of_inet(address: SocketAddr, is_ipv6: bool) -> Address {
        let (family, rest) = match address.ip() {
            IpAddr::V4(ip) if !is_ipv6 => (libc::AF_INET, [&ip.octets()[..], &[0; 8]].concat()),
            ip => (libc::AF_INET6, [&[0; 4][..], &as_ipv6(ip).octets(), &[0; 4]].concat()),
        };
        Address([&(family as u16).to_ne_bytes()[..], &address.port().to_be_bytes(), &rest].concat())
    }

    /// A path ends with a zero byte, and an abstract name begins with one.
    pub(super) fn of_unix(name: &[u8]) -> Address {
        let end: &[u8] = if name.first().is_some_and(|&first| first != 0) { &[0] } else { &[] };
        Address([&(libc::AF_UNIX as u16).to_ne_bytes(), name, end].concat())
    }

    pub(super) fn family(&self) -> Result<i32, Errno> {
        self.0.first_chunk().map(|family| u16::from_ne_bytes(*family).into()).ok_or(Errno::EINVAL)
    }

    /// The address for a socket of either version. One of IPv6 can also send to one of IPv4.
    pub(super) fn inet(&self, is_ipv6: bool) -> Result<SocketAddr, Errno> {
        let [_, _, high, low, a, b, c, d, ..]: [u8; 16] = *self.0.first_chunk().ok_or(Errno::EINVAL)?;
        let ip = match self.family()? {
            libc::AF_INET => Ipv4Addr::new(a, b, c, d).into(),
            libc::AF_INET6 if is_ipv6 => {
                Ipv6Addr::from(*self.0[8..].first_chunk::<16>().ok_or(Errno::EINVAL)?).to_canonical()
            }
            _ => return Err(Errno::EAFNOSUPPORT),
        };
        Ok(SocketAddr::new(ip, u16::from_be_bytes([high, low])))
    }

    /// The path or abstract name of a Unix socket. It can be empty.
    pub(super) fn unix(&self) -> Result<&[u8], Errno> {
        if self.family()? != libc::AF_UNIX || self.0.len() > LONGEST_UNIX {
            return Err(Errno::EINVAL);
        }
        let name = &self.0[2..];
        Ok(if name.first() == Some(&0) { name } else { name.split(|&byte| byte == 0).next().unwrap_or(name) })
    }

    /// The Unix socket that is bound to this address.
    pub(super) fn find_unix(&self, call: &mut Call<'_>) -> Result<SocketId, Errno> {
        let binding = match self.unix()? {
            [] => return Err(Errno::EINVAL),
            name @ [0, ..] => Binding::Abstract(name.to_vec()),
            path => {
                call.last_path = path.to_vec();
                let ino = call.walk(HERE, path, Follow::Yes)?.existing()?;
                if matches!(call.os.fs.inode(ino).kind, Kind::Socket) {
                    call.os.fs.allows(ino, libc::W_OK)?;
                }
                if crate::fs::is_shared(ino) && !call.os.files.unix.bound.contains_key(&Binding::File(ino)) {
                    call.os
                        .report
                        .refuse("connect to a Unix socket of another host, in a shared volume".to_owned());
                }
                Binding::File(ino)
            }
        };
        call.os.files.unix.bound.get(&binding).copied().ok_or(Errno::ECONNREFUSED)
    }
}

/// The four or sixteen bytes of an address.
pub(super) fn bytes_of(ip: IpAddr) -> Vec<u8> {
    match ip {
        IpAddr::V4(ip) => ip.octets().into(),
        IpAddr::V6(ip) => ip.octets().into(),
    }
}

/// The opposite.
pub(super) fn ip_of(bytes: &[u8]) -> Option<IpAddr> {
    <[u8; 4]>::try_from(bytes)
        .map(IpAddr::from)
        .or_else(|_| <[u8; 16]>::try_from(bytes).map(IpAddr::from))
        .ok()
}
