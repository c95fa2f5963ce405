//! The requests of `ioctl` that describe the network interfaces.

use std::net::IpAddr;

use nix::errno::Errno;

use super::addresses::Address;
use super::call::Call;
use super::{Outcome, constants};
use crate::net::{Interface, InterfaceAddress};

/// The sizes of `struct ifreq`, and of the name with which it begins.
const REQUEST: usize = 40;
const NAME: usize = 16;

pub(super) fn control(call: &mut Call<'_>, request: u32, address: u64) -> Outcome {
    let (os, memory) = (&*call.os, call.memory);
    let addresses = || os.network.addresses().iter().filter(|own| own.ip.is_ipv4());
    let padded = |name: &str| format!("{name:\0<NAME$.15}").into_bytes();
    let encode = |ip: IpAddr| Address::of_inet((ip, 0).into(), false).0;
    if request == libc::SIOCGIFCONF as u32 {
        let [room, buffer] = memory.words(address)?;
        let entry = |own: &InterfaceAddress| [padded(&own.label), encode(own.ip), vec![0; 8]].concat();
        let mut all: Vec<u8> = addresses().flat_map(entry).collect();
        if buffer != 0 {
            all.truncate(room as u32 as usize / REQUEST * REQUEST);
            memory.write(buffer, &all)?;
        }
        return Ok(call.write_int(address, all.len() as i32).map(|()| 0)?);
    }
    if request == libc::SIOCGIFNAME as u32 {
        let interface =
            Interface::with_index(call.read_int(address + NAME as u64)? as u32).ok_or(Errno::ENODEV)?;
        return Ok(memory.write(address, &padded(interface.name())).map(|()| 0)?);
    }
    let name = memory.string(address, NAME).unwrap_or_default();
    let own = addresses().find(|own| own.label.as_bytes() == name).ok_or(Errno::ENODEV)?;
    let ((mask, broadcast), interface) = (own.subnet().ok_or(Errno::ENODEV)?, own.interface);
    let (kind, hardware) = interface.hardware(os.config.address);
    let value = match request as _ {
        libc::SIOCGIFINDEX => (interface as i32).to_ne_bytes().into(),
        libc::SIOCGIFFLAGS => (interface.flags() as u16).to_ne_bytes().into(),
        libc::SIOCGIFMTU => interface.largest_packet().to_ne_bytes().into(),
        libc::SIOCGIFMETRIC | libc::SIOCGIFTXQLEN => vec![0; 4],
        libc::SIOCGIFHWADDR => [&kind.to_ne_bytes()[..], &hardware].concat(),
        libc::SIOCGIFADDR | libc::SIOCGIFDSTADDR => encode(own.ip),
        libc::SIOCGIFNETMASK => encode(mask.into()),
        libc::SIOCGIFBRDADDR => encode(broadcast.into()),
        _ => return call.refuse(format!("ioctl {}", constants::device_control(request)), Errno::EOPNOTSUPP),
    };
    Ok(memory.write(address + NAME as u64, &value).map(|()| 0)?)
}
