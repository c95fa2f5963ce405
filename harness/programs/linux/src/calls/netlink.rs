//! The part of netlink with which programs list the network interfaces and their addresses.
//!
//! Such a socket is a Unix socket for datagrams that answers itself.

use std::net::Ipv4Addr;

use nix::errno::Errno;

use super::addresses::Address;
use super::call::Call;
use crate::descriptors::unix::SocketId;

const HEADER: usize = 16;
/// The port of the kernel, which sends all answers.
pub(super) const KERNEL: u32 = 0;

struct Interface {
    index: u32,
    name: &'static str,
    address: Ipv4Addr,
    is_loopback: bool,
}

/// The bytes of `struct sockaddr_nl`.
pub(super) fn address(port: u32) -> Address {
    Address([libc::AF_NETLINK as u32, port, 0].map(u32::to_ne_bytes).concat())
}

/// Queues the answers to a request, and returns its length.
pub(super) fn answer(call: &mut Call<'_>, socket: SocketId, request: &[u8]) -> Result<usize, Errno> {
    let header: &[u8; HEADER] = request.first_chunk().ok_or(Errno::EINVAL)?;
    let (kind, flags) =
        (u16::from_ne_bytes([header[4], header[5]]), u16::from_ne_bytes([header[6], header[7]]));
    let message = |kind: u16, body: &[u8]| {
        let (len, flags) =
            (((HEADER + body.len()) as u32).to_ne_bytes(), (libc::NLM_F_MULTI as u16).to_ne_bytes());
        [&len[..], &kind.to_ne_bytes(), &flags, &header[8..12], &call.process.to_ne_bytes(), body].concat()
    };
    let interfaces = [
        Interface { index: 1, name: "lo", address: Ipv4Addr::LOCALHOST, is_loopback: true },
        Interface { index: 2, name: "eth0", address: call.os.config.address, is_loopback: false },
    ];
    let wants_ipv4 = matches!(
        request.get(HEADER).map(|&family| family.into()),
        None | Some(libc::AF_UNSPEC | libc::AF_INET)
    );
    let mut answers = match (kind, i32::from(flags) & libc::NLM_F_DUMP != 0) {
        (libc::RTM_GETLINK, true) => interfaces.map(|it| message(libc::RTM_NEWLINK, &it.link())).to_vec(),
        (libc::RTM_GETADDR, true) if wants_ipv4 => {
            interfaces.map(|it| message(libc::RTM_NEWADDR, &it.ipv4())).to_vec()
        }
        // The hosts are neighbours, so there is no route through a gateway.
        (libc::RTM_GETADDR | libc::RTM_GETROUTE, true) => Vec::new(),
        _ => {
            call.os.report.refuse(format!("the netlink request {kind}"));
            return Err(Errno::EOPNOTSUPP);
        }
    };
    answers.push(message(libc::NLMSG_DONE as u16, &[0; 4]));
    call.os.files.unix.send(socket, Some(socket), &answers.concat(), &[]).map(|_| request.len())
}

impl Interface {
    /// `struct ifinfomsg` and its attributes.
    fn link(&self) -> Vec<u8> {
        let (kind, flag, largest_packet, hardware) = match (self.is_loopback, self.address.octets()) {
            (true, _) => (libc::ARPHRD_LOOPBACK, libc::IFF_LOOPBACK, 65_536_u32, [0; 6]),
            (false, [a, b, c, d]) => (libc::ARPHRD_ETHER, libc::IFF_BROADCAST, 9_000, [2, 0, a, b, c, d]),
        };
        let flags = (flag | libc::IFF_UP | libc::IFF_RUNNING | libc::IFF_LOWER_UP) as u32;
        let head = [u32::from(kind) << 16, self.index, flags, 0].map(u32::to_ne_bytes).concat();
        let (name, size) =
            (self.label(libc::IFLA_IFNAME), attribute(libc::IFLA_MTU, &largest_packet.to_ne_bytes()));
        [head, name, size, attribute(libc::IFLA_ADDRESS, &hardware)].concat()
    }

    /// `struct ifaddrmsg` and its attributes.
    fn ipv4(&self) -> Vec<u8> {
        let scope = if self.is_loopback { libc::RT_SCOPE_HOST } else { libc::RT_SCOPE_UNIVERSE };
        let head =
            [[libc::AF_INET as u8, 8, libc::IFA_F_PERMANENT as u8, scope], self.index.to_ne_bytes()].concat();
        let [address, local] =
            [libc::IFA_ADDRESS, libc::IFA_LOCAL].map(|kind| attribute(kind, &self.address.octets()));
        [head, address, local, self.label(libc::IFA_LABEL)].concat()
    }

    fn label(&self, kind: u16) -> Vec<u8> {
        attribute(kind, &[self.name.as_bytes(), &[0]].concat())
    }
}

fn attribute(kind: u16, value: &[u8]) -> Vec<u8> {
    let mut bytes = [&(4 + value.len() as u16).to_ne_bytes(), &kind.to_ne_bytes(), value].concat();
    bytes.resize(bytes.len().next_multiple_of(4), 0);
    bytes
}
