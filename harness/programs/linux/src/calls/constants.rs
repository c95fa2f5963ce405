//! The names of the constants that the model does not support, so that a report can name them.

/// The name of a value among these constants of libc, or else its number.
macro_rules! name {
    ($value:expr; $($name:ident)*) => {
        [$((libc::$name as i64, stringify!($name))),*]
            .into_iter()
            .find(|(known, _)| *known == i64::from($value))
            .map_or_else(|| $value.to_string(), |(_, name)| name.to_owned())
    };
}
pub(super) use name;

pub(super) fn socket_option((level, name): (i32, i32)) -> String {
    let option = match level {
        libc::SOL_SOCKET => name! { name;
        SO_TYPE SO_ERROR SO_SNDLOWAT SO_PEERCRED SO_PEERSEC SO_PASSSEC SO_ATTACH_FILTER SO_DETACH_FILTER SO_LOCK_FILTER SO_TIMESTAMPING
        SO_RXQ_OVFL SO_PEEK_OFF SO_BUSY_POLL SO_MAX_PACING_RATE SO_ATTACH_BPF SO_ATTACH_REUSEPORT_CBPF SO_ATTACH_REUSEPORT_EBPF SO_MEMINFO
        SO_COOKIE SO_PEERGROUPS SO_ZEROCOPY SO_TXTIME SO_BINDTOIFINDEX SO_SELECT_ERR_QUEUE SO_BSDCOMPAT
        },
        libc::IPPROTO_IP => name! { name;
        IP_OPTIONS IP_ROUTER_ALERT IP_RECVOPTS IP_RETOPTS IP_PKTOPTIONS IP_MTU IP_MINTTL IP_NODEFRAG IP_CHECKSUM IP_PASSSEC IP_UNICAST_IF
        IP_RECVFRAGSIZE IP_ADD_SOURCE_MEMBERSHIP IP_DROP_SOURCE_MEMBERSHIP IP_BLOCK_SOURCE IP_UNBLOCK_SOURCE IP_MSFILTER
        MCAST_JOIN_SOURCE_GROUP MCAST_LEAVE_SOURCE_GROUP SO_ORIGINAL_DST
        },
        libc::IPPROTO_IPV6 => name! { name;
        IPV6_ADDRFORM IPV6_CHECKSUM IPV6_NEXTHOP IPV6_FLOWINFO IPV6_FLOWINFO_SEND IPV6_PKTINFO IPV6_HOPLIMIT IPV6_RECVHOPOPTS IPV6_HOPOPTS
        IPV6_RECVRTHDR IPV6_RTHDR IPV6_RECVDSTOPTS IPV6_DSTOPTS IPV6_RECVPATHMTU IPV6_PATHMTU IPV6_ADDR_PREFERENCES IPV6_MINHOPCOUNT
        IPV6_RECVORIGDSTADDR IPV6_UNICAST_IF IPV6_AUTOFLOWLABEL
        },
        libc::IPPROTO_TCP => name! { name;
        TCP_LINGER2 TCP_INFO TCP_CONGESTION TCP_MD5SIG TCP_MD5SIG_EXT TCP_THIN_LINEAR_TIMEOUTS TCP_THIN_DUPACK TCP_REPAIR TCP_TIMESTAMP
        TCP_CC_INFO TCP_SAVE_SYN TCP_SAVED_SYN TCP_ULP TCP_FASTOPEN_KEY TCP_FASTOPEN_NO_COOKIE TCP_ZEROCOPY_RECEIVE TCP_INQ
        },
        libc::IPPROTO_UDP => name! { name;
        UDP_CORK UDP_ENCAP UDP_SEGMENT UDP_GRO
        },
        _ => name.to_string(),
    };
    match option.parse::<i32>() {
        Ok(_) => format!(
            "{option} of {}",
            name! { level; SOL_SOCKET IPPROTO_IP IPPROTO_IPV6 IPPROTO_TCP IPPROTO_UDP SOL_RAW SOL_PACKET SOL_NETLINK }
        ),
        Err(_) => option,
    }
}

pub(super) fn family(value: i32) -> String {
    name! { value;
        AF_UNIX AF_INET AF_INET6 AF_NETLINK AF_PACKET AF_KEY AF_RDS AF_CAN AF_TIPC AF_BLUETOOTH AF_ALG AF_VSOCK AF_XDP AF_IB
    }
}

pub(super) fn socket_type(value: i32) -> String {
    name! { value;
        SOCK_STREAM SOCK_DGRAM SOCK_RAW SOCK_RDM SOCK_SEQPACKET SOCK_DCCP
    }
}

pub(super) fn protocol(value: i32) -> String {
    name! { value;
        IPPROTO_IP IPPROTO_ICMP IPPROTO_ICMPV6 IPPROTO_SCTP IPPROTO_UDPLITE IPPROTO_MPTCP IPPROTO_DCCP IPPROTO_RAW IPPROTO_TCP IPPROTO_UDP
    }
}

pub(super) fn netlink_family(value: i32) -> String {
    name! { value;
        NETLINK_SOCK_DIAG NETLINK_XFRM NETLINK_AUDIT NETLINK_CONNECTOR NETLINK_NETFILTER NETLINK_KOBJECT_UEVENT NETLINK_GENERIC
        NETLINK_RDMA
    }
}

pub(super) fn netlink_request(value: u16) -> String {
    name! { value;
        RTM_NEWLINK RTM_DELLINK RTM_SETLINK RTM_NEWROUTE RTM_DELROUTE RTM_GETROUTE RTM_NEWNEIGH RTM_DELNEIGH RTM_GETNEIGH RTM_NEWRULE
        RTM_DELRULE RTM_NEWQDISC RTM_DELQDISC RTM_GETQDISC RTM_GETSTATS
    }
}

pub(super) fn file_control(value: i32) -> String {
    name! { value;
        F_SETLEASE F_GETLEASE F_NOTIFY F_ADD_SEALS F_GET_SEALS
    }
}

pub(super) fn process_control(value: i32) -> String {
    name! { value;
        PR_GET_SECCOMP PR_SET_SECCOMP PR_SET_SECUREBITS PR_SET_MM PR_SET_TSC PR_GET_TSC PR_GET_TID_ADDRESS PR_MCE_KILL
        PR_GET_SPECULATION_CTRL PR_SET_SPECULATION_CTRL PR_TASK_PERF_EVENTS_DISABLE PR_TASK_PERF_EVENTS_ENABLE PR_SCHED_CORE
    }
}

pub(super) fn futex_operation(value: i32) -> String {
    name! { value;
        FUTEX_FD FUTEX_WAIT_REQUEUE_PI FUTEX_CMP_REQUEUE_PI
    }
}

pub(super) fn ipc_command(value: i32) -> String {
    name! { value;
        IPC_SET IPC_STAT IPC_INFO SHM_LOCK SHM_UNLOCK
    }
}

pub(super) fn device_control(value: u32) -> String {
    let name = name! { value;
        SIOCADDRT SIOCDELRT SIOCSIFFLAGS SIOCSIFADDR SIOCSIFNETMASK SIOCSIFBRDADDR SIOCSIFMTU SIOCSIFHWADDR SIOCGIFMAP SIOCADDMULTI
        SIOCDELMULTI SIOCETHTOOL SIOCGMIIPHY SIOCGARP SIOCSARP SIOCDARP SIOCOUTQNSD SIOCGIWNAME FICLONE FICLONERANGE FS_IOC_GETFLAGS
        FS_IOC_SETFLAGS FS_IOC_GETVERSION BLKSSZGET BLKPBSZGET BLKIOMIN BLKIOOPT FIOQSIZE TIOCSTI TIOCPKT TIOCCONS TIOCMGET TIOCMSET
        TIOCEXCL TIOCGETD TIOCSETD TCGETS2 TCSETS2 TUNSETIFF
    };
    if name == value.to_string() { format!("{value:#x}") } else { name }
}

/// The flags of `clone` among these bits.
pub(super) fn clone_flags(flags: i32) -> String {
    let name = |bit: i32| {
        name! { bit;
            CLONE_VM CLONE_FS CLONE_FILES CLONE_SIGHAND CLONE_PTRACE CLONE_PARENT CLONE_THREAD CLONE_NEWNS CLONE_UNTRACED CLONE_NEWCGROUP
            CLONE_NEWUTS CLONE_NEWIPC CLONE_NEWUSER CLONE_NEWPID CLONE_NEWNET CLONE_IO
        }
    };
    (8..32).map(|shift| 1 << shift).filter(|bit| flags & bit != 0).map(name).collect::<Vec<_>>().join(" | ")
}
