//! Reads and changes the users, groups and capabilities of a process.

use std::rc::Rc;

use nix::errno::Errno;

use super::call::Call;
use super::{Arguments, Outcome, constants, done};
use crate::credentials::{Capability, Credentials, LAST_CAPABILITY};

/// The versions of the structure of `capget`.
const VERSION: i32 = 0x2008_0522;
const OLDEST_VERSION: i32 = 0x1998_0330;
const MOST_GROUPS: u64 = 65_536;

pub(super) fn sys_getuid(call: &mut Call<'_>, _: Arguments) -> Outcome {
    Ok(Ids::User.of(call)[0].into())
}

pub(super) fn sys_geteuid(call: &mut Call<'_>, _: Arguments) -> Outcome {
    Ok(Ids::User.of(call)[1].into())
}

pub(super) fn sys_getresuid(
    call: &mut Call<'_>,
    [real_at, effective_at, saved_at, ..]: Arguments,
) -> Outcome {
    Ids::User.write(call, [real_at, effective_at, saved_at])
}

pub(super) fn sys_setuid(call: &mut Call<'_>, [id, ..]: Arguments) -> Outcome {
    Ids::User.set_one(call, id)
}

pub(super) fn sys_setreuid(call: &mut Call<'_>, [real, effective, ..]: Arguments) -> Outcome {
    Ids::User.set_two(call, [real, effective].map(given))
}

pub(super) fn sys_setresuid(call: &mut Call<'_>, [real, effective, saved, ..]: Arguments) -> Outcome {
    Ids::User.set_three(call, [real, effective, saved].map(given))
}

pub(super) fn sys_setfsuid(call: &mut Call<'_>, [id, ..]: Arguments) -> Outcome {
    Ids::User.set_for_files(call, "setfsuid", id)
}

pub(super) fn sys_getgid(call: &mut Call<'_>, _: Arguments) -> Outcome {
    Ok(Ids::Group.of(call)[0].into())
}

pub(super) fn sys_getegid(call: &mut Call<'_>, _: Arguments) -> Outcome {
    Ok(Ids::Group.of(call)[1].into())
}

pub(super) fn sys_getresgid(
    call: &mut Call<'_>,
    [real_at, effective_at, saved_at, ..]: Arguments,
) -> Outcome {
    Ids::Group.write(call, [real_at, effective_at, saved_at])
}

pub(super) fn sys_setgid(call: &mut Call<'_>, [id, ..]: Arguments) -> Outcome {
    Ids::Group.set_one(call, id)
}

pub(super) fn sys_setregid(call: &mut Call<'_>, [real, effective, ..]: Arguments) -> Outcome {
    Ids::Group.set_two(call, [real, effective].map(given))
}

pub(super) fn sys_setresgid(call: &mut Call<'_>, [real, effective, saved, ..]: Arguments) -> Outcome {
    Ids::Group.set_three(call, [real, effective, saved].map(given))
}

pub(super) fn sys_setfsgid(call: &mut Call<'_>, [id, ..]: Arguments) -> Outcome {
    Ids::Group.set_for_files(call, "setfsgid", id)
}

pub(super) fn sys_getgroups(call: &mut Call<'_>, [room, list, ..]: Arguments) -> Outcome {
    get_groups(call, room as i32, list)
}

pub(super) fn sys_setgroups(call: &mut Call<'_>, [count, list, ..]: Arguments) -> Outcome {
    set_groups(call, (count as u32).into(), list)
}

pub(super) fn sys_capget(call: &mut Call<'_>, [header, sets, ..]: Arguments) -> Outcome {
    get_capabilities(call, header, sets)
}

pub(super) fn sys_capset(call: &mut Call<'_>, [header, sets, ..]: Arguments) -> Outcome {
    set_capabilities(call, header, sets)
}

/// The real, effective and saved ids of either kind. Both kinds have the same rules.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Ids {
    User,
    Group,
}

impl Ids {
    fn of(self, call: &Call<'_>) -> [u32; 3] {
        if self == Ids::User { call.credentials().users } else { call.credentials().groups }
    }

    /// Whether the process may take any id.
    fn are_free(self, call: &Call<'_>) -> bool {
        call.credentials().has(if self == Ids::User { Capability::SetUser } else { Capability::SetGroup })
    }

    fn write(self, call: &Call<'_>, addresses: [u64; 3]) -> Outcome {
        done(addresses.into_iter().zip(self.of(call)).try_for_each(|(at, id)| call.write_int(at, id as i32)))
    }

    fn set_one(self, call: &mut Call<'_>, id: u64) -> Outcome {
        let (id, [real, _, saved]) = (given(id).ok_or(Errno::EINVAL)?, self.of(call));
        let new = if self.are_free(call) { [id; 3] } else { [real, id, saved] };
        self.replace(call, new, [real, saved].contains(&id))
    }

    fn set_two(self, call: &mut Call<'_>, [new_real, new_effective]: [Option<u32>; 2]) -> Outcome {
        let old @ [real, effective, saved] = self.of(call);
        let new = new_effective.unwrap_or(effective);
        let saved = if new_real.is_some() || new != real && new_effective.is_some() { new } else { saved };
        let is_allowed = new_real.is_none_or(|id| [real, effective].contains(&id)) && old.contains(&new);
        self.replace(call, [new_real.unwrap_or(real), new, saved], is_allowed)
    }

    fn set_three(self, call: &mut Call<'_>, wanted: [Option<u32>; 3]) -> Outcome {
        let old = self.of(call);
        let new = [0, 1, 2].map(|index| wanted[index].unwrap_or(old[index]));
        self.replace(call, new, new.iter().all(|id| old.contains(id)))
    }

    /// Files always see the effective id.
    fn set_for_files(self, call: &mut Call<'_>, name: &str, id: u64) -> Outcome {
        let effective = self.of(call)[1];
        if given(id).is_some_and(|id| id != effective && self.are_free(call)) {
            call.os.report.refuse(name.to_owned());
        }
        Ok(effective.into())
    }

    /// `is_allowed` tells whether the change needs no capability.
    fn replace(self, call: &mut Call<'_>, new: [u32; 3], is_allowed: bool) -> Outcome {
        match self {
            _ if !is_allowed && !self.are_free(call) => return Err(Errno::EPERM.into()),
            Ids::User => changed(call).set_users(new),
            Ids::Group => changed(call).groups = new,
        }
        Ok(0)
    }
}

/// The id -1 leaves the old one.
fn given(id: u64) -> Option<u32> {
    Some(id as u32).filter(|&id| id != u32::MAX)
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

/// The options of `prctl` for capabilities. Others are refused.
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
        _ => return call.refuse(format!("prctl {}", constants::process_control(option)), Errno::EINVAL),
    }
    Ok(0)
}
