//! Reads and changes the users, groups and capabilities of a process.

use std::rc::Rc;

use nix::errno::Errno;
use syscalls::Sysno;

use super::call::Call;
use super::{Abort, Outcome};
use crate::credentials::{Capability, Credentials, LAST_CAPABILITY};

/// The versions of the structure of `capget`.
const VERSION: i32 = 0x2008_0522;
const OLDEST_VERSION: i32 = 0x1998_0330;
const MOST_GROUPS: u64 = 65_536;

pub(super) fn execute(call: &mut Call<'_>, number: Sysno) -> Outcome {
    use Sysno::*;
    let [first, second, third, ..] = call.arguments;
    let is_user = matches!(number, getuid | geteuid | getresuid | setuid | setreuid | setresuid | setfsuid);
    let own = call.credentials();
    let (old, capability) =
        if is_user { (own.users, Capability::SetUser) } else { (own.groups, Capability::SetGroup) };
    let [a, b, c] = [first, second, third].map(|id| Some(id as u32).filter(|&id| id != u32::MAX));
    let (is_free, [real, effective, saved]) = (own.has(capability), old);
    let (new, is_allowed) = match number {
        getuid | getgid => return Ok(real.into()),
        geteuid | getegid => return Ok(effective.into()),
        getresuid | getresgid => {
            return Ok([first, second, third]
                .into_iter()
                .zip(old)
                .try_for_each(|(at, id)| call.write_int(at, id as i32))
                .map(|()| 0)?);
        }
        setfsuid | setfsgid => {
            if a.is_some_and(|id| id != effective && is_free) {
                call.os.report.refuse(number.to_string());
            }
            return Ok(effective.into());
        }
        setuid | setgid => match a.ok_or(Errno::EINVAL)? {
            id if is_free => ([id; 3], true),
            id => ([real, id, saved], [real, saved].contains(&id)),
        },
        setreuid | setregid => {
            let new = b.unwrap_or(effective);
            let saved = if a.is_some() || new != real && b.is_some() { new } else { saved };
            let may_be_real = |id| [real, effective].contains(&id);
            ([a.unwrap_or(real), new, saved], a.is_none_or(may_be_real) && old.contains(&new))
        }
        setresuid | setresgid => {
            let new = [a.unwrap_or(real), b.unwrap_or(effective), c.unwrap_or(saved)];
            (new, new.iter().all(|id| old.contains(id)))
        }
        getgroups => return get_groups(call, first as i32, second),
        setgroups => return set_groups(call, (first as u32).into(), second),
        capget => return get_capabilities(call, first, second),
        capset => return set_capabilities(call, first, second),
        _ => return Err(Abort::Unknown),
    };
    match is_user {
        _ if !is_free && !is_allowed => return Err(Errno::EPERM.into()),
        true => changed(call).set_users(new),
        false => changed(call).groups = new,
    }
    Ok(0)
}

fn changed<'c>(call: &'c mut Call<'_>) -> &'c mut Credentials {
    Rc::make_mut(&mut call.own_process().credentials)
}

fn get_groups(call: &Call<'_>, room: i32, address: u64) -> Outcome {
    let groups = &call.credentials().other_groups;
    match room {
        0 => {}
        _ if room < groups.len() as i32 => return Err(Errno::EINVAL.into()),
        _ => {
            call.memory.write(address, &groups.iter().flat_map(|id| id.to_ne_bytes()).collect::<Vec<_>>())?;
        }
    }
    Ok(groups.len() as u64)
}

fn set_groups(call: &mut Call<'_>, count: u64, address: u64) -> Outcome {
    call.need(Capability::SetGroup)?;
    let mut groups =
        vec![[0; 4]; Some(count).filter(|&count| count <= MOST_GROUPS).ok_or(Errno::EINVAL)? as usize];
    call.memory.read(address, groups.as_flattened_mut())?;
    changed(call).other_groups = groups.into_iter().map(u32::from_ne_bytes).collect();
    changed(call).other_groups.sort_unstable();
    Ok(0)
}

/// The number of bytes of the sets that follow a header. An unknown version is replaced.
fn size_of_sets(call: &Call<'_>, header: u64) -> Result<usize, Errno> {
    match call.read_int(header)? {
        OLDEST_VERSION => Ok(12),
        VERSION | 0x2007_1026 => Ok(24),
        _ => call.write_int(header, VERSION).and(Err(Errno::EINVAL)),
    }
}

fn get_capabilities(call: &Call<'_>, header: u64, address: u64) -> Outcome {
    let size = match size_of_sets(call, header) {
        Ok(_) | Err(Errno::EINVAL) if address == 0 => return Ok(0),
        size => size?,
    };
    let own = match call.read_int(header + 4)? {
        0 => call.credentials(),
        id => &call.os.tasks.process(call.os.tasks.threads.get(&id).ok_or(Errno::ESRCH)?.process).credentials,
    };
    let half = |shift: u32| {
        [own.effective, own.permitted, own.inheritable].map(|set| ((set >> shift) as u32).to_ne_bytes())
    };
    Ok(call.memory.write(address, &[half(0), half(32)].as_flattened().as_flattened()[..size]).map(|()| 0)?)
}

fn set_capabilities(call: &mut Call<'_>, header: u64, address: u64) -> Outcome {
    let mut words = [[0; 4]; 6];
    call.memory.read(address, &mut words.as_flattened_mut()[..size_of_sets(call, header)?])?;
    let set = |index: usize| {
        u64::from(u32::from_ne_bytes(words[index])) | u64::from(u32::from_ne_bytes(words[index + 3])) << 32
    };
    let ([effective, permitted, inheritable], own) =
        ([0, 1, 2].map(|it| set(it) & ((2 << LAST_CAPABILITY) - 1)), changed(call));
    let may_inherit =
        own.inheritable | if own.has(Capability::SetCapabilities) { own.bounding } else { own.permitted };
    if permitted & !own.permitted != 0 || effective & !permitted != 0 || inheritable & !may_inherit != 0 {
        return Err(Errno::EPERM.into());
    }
    (own.effective, own.permitted, own.inheritable) = (effective, permitted, inheritable);
    own.ambient &= permitted & inheritable;
    Ok(0)
}

/// The options of `prctl` for capabilities. Others are [unknown](Abort::Unknown).
pub(super) fn control(call: &mut Call<'_>, option: i32, [second, third]: [u64; 2]) -> Outcome {
    let bit = |number: u64| if number <= LAST_CAPABILITY { Ok(1 << number) } else { Err(Errno::EINVAL) };
    let own = changed(call);
    match (option, second as i32) {
        (libc::PR_GET_KEEPCAPS, _) => return Ok(own.keeps_capabilities.into()),
        (libc::PR_GET_SECUREBITS, _) => return Ok(u64::from(own.keeps_capabilities) << 4),
        (libc::PR_SET_KEEPCAPS, _) => own.keeps_capabilities = second != 0,
        (libc::PR_CAPBSET_READ, _) => return Ok((own.bounding & bit(second)? != 0).into()),
        (libc::PR_CAPBSET_DROP, _) => {
            own.bounding &= !own.need(Capability::SetCapabilities).and(bit(second))?;
        }
        (libc::PR_CAP_AMBIENT, libc::PR_CAP_AMBIENT_IS_SET) => {
            return Ok((own.ambient & bit(third)? != 0).into());
        }
        (libc::PR_CAP_AMBIENT, libc::PR_CAP_AMBIENT_LOWER) => own.ambient &= !bit(third)?,
        (libc::PR_CAP_AMBIENT, libc::PR_CAP_AMBIENT_CLEAR_ALL) => own.ambient = 0,
        (libc::PR_CAP_AMBIENT, _) if own.permitted & own.inheritable & bit(third)? == 0 => {
            return Err(Errno::EPERM.into());
        }
        (libc::PR_CAP_AMBIENT, _) => own.ambient |= bit(third)?,
        _ => return Err(Abort::Unknown),
    }
    Ok(0)
}
