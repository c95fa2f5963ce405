//! The extended attributes of files. Only those of users can be set.

use nix::errno::Errno;
use syscalls::Sysno;

use super::call::{Call, HERE, only};
use super::{Abort, Outcome};
use crate::fs::{Change, Ino, Kind};

const LONGEST_NAME: usize = 256;
const LONGEST_VALUE: u64 = 1 << 16;

pub(super) fn execute(call: &mut Call<'_>, number: Sysno) -> Outcome {
    use Sysno::*;
    let [file, second, third, fourth, flags, _] = call.arguments;
    let inode = match number {
        getxattr | setxattr | listxattr | removexattr => call.find_at(HERE, file, 0)?,
        lgetxattr | lsetxattr | llistxattr | lremovexattr => {
            call.find_at(HERE, file, libc::AT_SYMLINK_NOFOLLOW)?
        }
        fgetxattr | fsetxattr | flistxattr | fremovexattr => call.open(call.file(file)?).inode,
        _ => return Err(Abort::Unknown),
    };
    let inode = inode.ok_or(Errno::EOPNOTSUPP)?;
    let known = &call.os.fs.inode(inode).attributes.extended;
    if matches!(number, listxattr | llistxattr | flistxattr) {
        let names: Vec<u8> = known.keys().flat_map(|name| name.iter().copied().chain([0])).collect();
        return give(call, &names, second, third);
    }
    let name = call
        .memory
        .string(second, LONGEST_NAME)
        .map_err(|it| if it == Errno::EFAULT { it } else { Errno::ERANGE })?;
    match (number, known.get(&name)) {
        (setxattr | lsetxattr | fsetxattr, _) => set(call, inode, name, (third, fourth), flags),
        (_, None) => Err(Errno::ENODATA.into()),
        (getxattr | lgetxattr | fgetxattr, Some(value)) => give(call, value, third, fourth),
        (_, Some(_)) => Ok(call.os.fs.change(inode, Change::Extended(name, None)).map(|()| 0)?),
    }
}

/// Without any room, only the length is wanted.
fn give(call: &Call<'_>, bytes: &[u8], address: u64, room: u64) -> Outcome {
    match room {
        0 => {}
        _ if room < bytes.len() as u64 => return Err(Errno::ERANGE.into()),
        _ => call.memory.write(address, bytes)?,
    }
    Ok(bytes.len() as u64)
}

fn set(call: &mut Call<'_>, ino: Ino, name: Vec<u8>, (address, len): (u64, u64), flags: u64) -> Outcome {
    let (flags, inode) = (only(flags, libc::XATTR_CREATE | libc::XATTR_REPLACE)?, call.os.fs.inode(ino));
    if !name.starts_with(b"user.") {
        return call.refuse(format!("the extended attribute {}", name.escape_ascii()), Errno::EOPNOTSUPP);
    }
    match inode.attributes.extended.contains_key(&name) {
        _ if len > LONGEST_VALUE => return Err(Errno::E2BIG.into()),
        _ if !matches!(inode.kind, Kind::File(_) | Kind::Folder(_)) => return Err(Errno::EPERM.into()),
        true if flags & libc::XATTR_CREATE != 0 => return Err(Errno::EEXIST.into()),
        false if flags & libc::XATTR_REPLACE != 0 => return Err(Errno::ENODATA.into()),
        _ => {}
    }
    let mut value = vec![0; len as usize];
    call.memory.read(address, &mut value)?;
    Ok(call.os.fs.change(ino, Change::Extended(name, Some(value))).map(|()| 0)?)
}
