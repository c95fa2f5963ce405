//! Opens and controls pseudo-terminals.

use nix::errno::Errno;

use super::call::Call;
use super::{Outcome, constants};
use crate::descriptors::Object;
use crate::descriptors::terminal::{self, Side};
use crate::fs::Device;

/// The size of `struct termios` in the kernel.
const SETTINGS: usize = 36;

/// What opening a device gives.
pub(super) fn open(call: &mut Call<'_>, device: Device, flags: i32) -> Result<Object, Errno> {
    match device {
        Device::NewTerminal => Ok(Object::Terminal(terminal::create(call.os), Side::Outer)),
        Device::OwnTerminal => Ok(Object::Terminal(own(call).ok_or(Errno::ENXIO)?, Side::Inner)),
        Device::Terminal(index) if call.os.files.terminals.get(index).is_none_or(|it| it.is_locked) => {
            Err(Errno::EIO)
        }
        Device::Terminal(index) => {
            if flags & libc::O_NOCTTY == 0 {
                _ = take_control(call, index);
            }
            Ok(Object::Terminal(index, Side::Inner))
        }
        other => Ok(Object::Device(other)),
    }
}

/// The terminal that controls the session of the caller.
fn own(call: &mut Call<'_>) -> Option<usize> {
    let session = call.own_process().family.session;
    let mut terminals = call.os.files.terminals.iter();
    terminals.find(|(_, terminal)| terminal.session.is_some_and(|it| it.0 == session)).map(|(index, _)| index)
}

fn take_control(call: &mut Call<'_>, index: usize) -> Result<(), Errno> {
    let (family, own) = (call.own_process().family, own(call));
    let session = &mut call.os.files.terminals[index].session;
    let is_taken = session.is_some_and(|(leader, _)| call.os.tasks.processes.contains_key(&leader));
    match own {
        Some(own) if own == index => {}
        None if family.session == call.process && !is_taken => {
            *session = Some((family.session, family.group));
        }
        _ => return Err(Errno::EPERM),
    }
    Ok(())
}

pub(super) fn control(
    call: &mut Call<'_>,
    (index, side): (usize, Side),
    request: u32,
    address: u64,
) -> Outcome {
    let (memory, is_own) = (call.memory, own(call) == Some(index));
    let it = &mut call.os.files.terminals[index];
    let write_int = |value: i32| memory.write(address, &value.to_ne_bytes());
    let done = match request as _ {
        libc::TCGETS => memory.write(address, &it.settings),
        libc::TCSETS | libc::TCSETSW | libc::TCSETSF => {
            if request == libc::TCSETSF as u32 {
                it.discard_input();
            }
            memory.array::<SETTINGS>(address).map(|settings| it.configure(settings.into()))
        }
        libc::TCFLSH if address as i32 != libc::TCOFLUSH && side == Side::Inner => {
            it.discard_input();
            Ok(())
        }
        libc::TCFLSH | libc::TCSBRK | libc::TCXONC => Ok(()),
        libc::TIOCGWINSZ => memory.write(address, &it.size),
        libc::TIOCSWINSZ => {
            let size = memory.array(address)?;
            if std::mem::replace(&mut it.size, size) != size {
                terminal::signal_foreground(call.os, index, libc::SIGWINCH);
            }
            Ok(())
        }
        libc::FIONREAD => write_int(it.queued(side) as i32),
        libc::TIOCOUTQ => write_int(0),
        libc::TIOCGPTN if side == Side::Outer => write_int(index as i32),
        libc::TIOCSPTLCK if side == Side::Outer => {
            memory.array(address).map(|on| it.is_locked = on != [0; 4])
        }
        libc::TIOCGPTPEER if side == Side::Outer => {
            return super::open::open_terminal(call, index, address as i32);
        }
        libc::TIOCSCTTY => take_control(call, index),
        libc::TIOCGPGRP if side == Side::Outer || is_own => write_int(it.session.map_or(0, |it| it.1)),
        libc::TIOCGSID if side == Side::Outer || is_own => write_int(it.session.ok_or(Errno::ENOTTY)?.0),
        libc::TIOCSPGRP if is_own => memory
            .array(address)
            .map(|group| it.session = it.session.map(|it| (it.0, i32::from_ne_bytes(group)))),
        libc::TIOCNOTTY if is_own => {
            let _: () = it.session = it.session.filter(|it| it.0 != call.process);
            Ok(())
        }
        libc::TIOCGPTN
        | libc::TIOCSPTLCK
        | libc::TIOCGPGRP
        | libc::TIOCGSID
        | libc::TIOCSPGRP
        | libc::TIOCNOTTY => Err(Errno::ENOTTY),
        _ => return call.refuse(format!("ioctl {}", constants::device_control(request)), Errno::ENOTTY),
    };
    Ok(done.map(|()| 0)?)
}
