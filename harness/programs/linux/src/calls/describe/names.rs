//! The names of the usual constants and flags in calls.

use nix::sys::signal::Signal;

use crate::calls::constants::{self, name};

/// The names of the flags in a value, with a number for the rest.
macro_rules! flags {
    ($value:expr; $($name:ident)*) => {
        joined($value, &[$((libc::$name, stringify!($name))),*])
    };
}

/// `None` if arguments of this kind are no constants.
pub(super) fn of(kind: &str, value: i32) -> Option<String> {
    let with = |first: String, rest: String| if rest == "0" { first } else { format!("{first}|{rest}") };
    let or =
        |known: String, other: &dyn Fn() -> String| if known == value.to_string() { other() } else { known };
    Some(match kind {
        "open" => with(
            name! { value & 3; O_RDONLY O_WRONLY O_RDWR },
            flags! { value & !3;
                O_CREAT O_EXCL O_NOCTTY O_TRUNC O_APPEND O_NONBLOCK O_SYNC O_DSYNC O_DIRECT O_TMPFILE O_DIRECTORY O_NOFOLLOW O_NOATIME
                O_CLOEXEC O_PATH
            },
        ),
        "type" => with(
            name! { value & 15; SOCK_STREAM SOCK_DGRAM SOCK_RAW SOCK_SEQPACKET },
            flags! { value & !15; SOCK_NONBLOCK SOCK_CLOEXEC },
        ),
        "family" => constants::family(value),
        "level" => name! { value; SOL_SOCKET IPPROTO_IP IPPROTO_IPV6 IPPROTO_TCP IPPROTO_UDP SOL_NETLINK },
        "message" => {
            flags! { value; MSG_PEEK MSG_TRUNC MSG_DONTWAIT MSG_WAITALL MSG_NOSIGNAL MSG_MORE MSG_CMSG_CLOEXEC }
        }
        "shutdown" => name! { value; SHUT_RD SHUT_WR SHUT_RDWR },
        "whence" => name! { value; SEEK_SET SEEK_CUR SEEK_END SEEK_DATA SEEK_HOLE },
        "lock" => flags! { value; LOCK_SH LOCK_EX LOCK_UN LOCK_NB },
        "epoll" => name! { value; EPOLL_CTL_ADD EPOLL_CTL_MOD EPOLL_CTL_DEL },
        "clock" => {
            name! { value; CLOCK_REALTIME CLOCK_MONOTONIC CLOCK_BOOTTIME CLOCK_PROCESS_CPUTIME_ID CLOCK_THREAD_CPUTIME_ID }
        }
        "access" => flags! { value; PROT_READ PROT_WRITE PROT_EXEC },
        "map" => {
            flags! { value; MAP_SHARED MAP_PRIVATE MAP_FIXED MAP_ANONYMOUS MAP_DENYWRITE MAP_NORESERVE MAP_POPULATE MAP_STACK }
        }
        "signal" => Signal::try_from(value).map_or(value.to_string(), |signal| signal.to_string()),
        "clone" => flags! { value;
            CLONE_VM CLONE_FS CLONE_FILES CLONE_SIGHAND CLONE_VFORK CLONE_THREAD CLONE_SYSVSEM CLONE_SETTLS CLONE_PARENT_SETTID
            CLONE_CHILD_CLEARTID CLONE_CHILD_SETTID SIGCHLD
        },
        "futex" => {
            let operation = value & libc::FUTEX_CMD_MASK;
            let known = name! { operation; FUTEX_WAIT FUTEX_WAKE FUTEX_REQUEUE FUTEX_CMP_REQUEUE FUTEX_WAKE_OP FUTEX_WAIT_BITSET FUTEX_WAKE_BITSET };
            if known == operation.to_string() { constants::futex_operation(operation) } else { known }
        }
        "fcntl" => or(
            name! { value;
                F_DUPFD F_DUPFD_CLOEXEC F_GETFD F_SETFD F_GETFL F_SETFL F_GETLK F_SETLK F_SETLKW F_OFD_GETLK F_OFD_SETLK F_OFD_SETLKW
            },
            &|| constants::file_control(value),
        ),
        "ioctl" => or(
            name! { value; FIONREAD FIONBIO FIOCLEX TCGETS TCSETS TIOCGWINSZ TIOCOUTQ SIOCGIFCONF SIOCGIFFLAGS SIOCGIFINDEX SIOCGIFADDR },
            &|| constants::device_control(value as u32),
        ),
        "prctl" => or(name! { value; PR_SET_NAME PR_GET_NAME PR_SET_PDEATHSIG PR_SET_DUMPABLE }, &|| {
            constants::process_control(value)
        }),
        _ => return None,
    })
}

pub(super) fn option(level: i32, value: i32) -> String {
    let known = match level {
        libc::SOL_SOCKET => name! { value;
            SO_REUSEADDR SO_REUSEPORT SO_KEEPALIVE SO_LINGER SO_SNDBUF SO_RCVBUF SO_RCVTIMEO SO_SNDTIMEO SO_BROADCAST SO_BINDTODEVICE
        },
        libc::IPPROTO_TCP => name! { value;
            TCP_NODELAY TCP_CORK TCP_KEEPIDLE TCP_KEEPINTVL TCP_KEEPCNT TCP_USER_TIMEOUT TCP_QUICKACK TCP_DEFER_ACCEPT TCP_INFO
        },
        libc::IPPROTO_IP => {
            name! { value; IP_TOS IP_TTL IP_PKTINFO IP_RECVERR IP_FREEBIND IP_ADD_MEMBERSHIP IP_MULTICAST_IF }
        }
        libc::IPPROTO_IPV6 => name! { value; IPV6_V6ONLY IPV6_RECVPKTINFO IPV6_TCLASS },
        _ => value.to_string(),
    };
    let other = || constants::socket_option((level, value)).split(' ').next().unwrap_or_default().to_owned();
    if known == value.to_string() { other() } else { known }
}

fn joined(mut value: i32, flags: &[(i32, &str)]) -> String {
    let mut names = Vec::new();
    for &(bits, name) in flags {
        if value & bits == bits {
            value &= !bits;
            names.push(name.to_owned());
        }
    }
    names.extend((value != 0).then(|| format!("{value:#x}")));
    if names.is_empty() { "0".to_owned() } else { names.join("|") }
}
