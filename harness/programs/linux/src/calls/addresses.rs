//! The addresses of sockets, as programs write and read them.

use std::net::{Ipv4Addr, SocketAddrV4};

use nix::errno::Errno;

use super::call::{Call, HERE};
use crate::descriptors::unix::{Binding, SocketId};
use crate::fs::Kind;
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

    pub(super) fn of_inet(address: SocketAddrV4) -> Address {
        let family = (libc::AF_INET as u16).to_ne_bytes();
        Address([&family[..], &address.port().to_be_bytes(), &address.ip().octets(), &[0; 8]].concat())
    }

    /// A path ends with a zero byte, and an abstract name begins with one.
    pub(super) fn of_unix(name: &[u8]) -> Address {
        let end: &[u8] = if name.first().is_some_and(|&first| first != 0) { &[0] } else { &[] };
        Address([&(libc::AF_UNIX as u16).to_ne_bytes(), name, end].concat())
    }

    pub(super) fn family(&self) -> Result<i32, Errno> {
        self.0.first_chunk().map(|family| u16::from_ne_bytes(*family).into()).ok_or(Errno::EINVAL)
    }

    pub(super) fn inet(&self) -> Result<SocketAddrV4, Errno> {
        let [_, _, high, low, a, b, c, d, ..]: [u8; 16] = *self.0.first_chunk().ok_or(Errno::EINVAL)?;
        match self.family()? {
            libc::AF_INET => {
                Ok(SocketAddrV4::new(Ipv4Addr::new(a, b, c, d), u16::from_be_bytes([high, low])))
            }
            _ => Err(Errno::EAFNOSUPPORT),
        }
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
                let ino = call.walk(HERE, path, Follow::Yes)?.existing()?;
                let inode = call.os.fs.inode(ino);
                if matches!(inode.kind, Kind::Socket) {
                    inode.allows(libc::W_OK)?;
                }
                Binding::File(ino)
            }
        };
        call.os.files.unix.bound.get(&binding).copied().ok_or(Errno::ECONNREFUSED)
    }
}
