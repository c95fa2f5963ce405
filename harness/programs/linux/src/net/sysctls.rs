//! The settings in `/proc/sys/net` that the model follows.

use std::ops::RangeInclusive;

use super::Errno;
use super::options::{self, Key, Options};

/// A setting with one number, or with a range of ports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Sysctl {
    KeepAliveTime,
    KeepAliveInterval,
    KeepAliveProbes,
    Retries,
    SynRetries,
    FinTimeout,
    LongestQueue,
    FreeBind,
    FreeBindOfIpv6,
    /// The first port. The last one follows it in [`Sysctls`].
    Ports,
}

/// The most seconds that a setting of Linux can have.
const LONGEST: i64 = i32::MAX as i64 / 1_000;

/// Each setting with its name and its valid values, in the order of [`Sysctl`].
const ALL: [(Sysctl, &str, RangeInclusive<i64>); 10] = [
    (Sysctl::KeepAliveTime, "net.ipv4.tcp_keepalive_time", 0..=LONGEST),
    (Sysctl::KeepAliveInterval, "net.ipv4.tcp_keepalive_intvl", 0..=LONGEST),
    (Sysctl::KeepAliveProbes, "net.ipv4.tcp_keepalive_probes", 0..=255),
    (Sysctl::Retries, "net.ipv4.tcp_retries2", 0..=255),
    (Sysctl::SynRetries, "net.ipv4.tcp_syn_retries", 1..=127),
    (Sysctl::FinTimeout, "net.ipv4.tcp_fin_timeout", 0..=LONGEST),
    (Sysctl::LongestQueue, "net.core.somaxconn", 0..=i32::MAX as i64),
    (Sysctl::FreeBind, "net.ipv4.ip_nonlocal_bind", 0..=255),
    (Sysctl::FreeBindOfIpv6, "net.ipv6.ip_nonlocal_bind", 0..=255),
    (Sysctl::Ports, "net.ipv4.ip_local_port_range", 1..=65_535),
];

/// The values of all settings of a host.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sysctls([i64; 11]);

impl Default for Sysctls {
    fn default() -> Sysctls {
        Sysctls([7_200, 75, 9, 15, 6, 60, 4_096, 0, 0, 32_768, 60_999])
    }
}

impl Sysctl {
    pub(crate) fn all() -> impl Iterator<Item = Sysctl> {
        ALL.iter().map(|it| it.0)
    }

    pub(crate) fn path(self) -> String {
        format!("/proc/sys/{}", ALL[self as usize].1.replace('.', "/"))
    }

    /// The positions of its numbers.
    const fn numbers(self) -> RangeInclusive<usize> {
        self as usize..=self as usize + matches!(self, Sysctl::Ports) as usize
    }
}

impl Sysctls {
    /// The names of all settings.
    pub fn names() -> impl Iterator<Item = &'static str> {
        ALL.iter().map(|it| it.1)
    }

    /// Changes the setting with one of these names.
    ///
    /// # Errors
    /// Which values it can have.
    pub fn set_named(&mut self, name: &str, text: &str) -> Result<(), String> {
        let (sysctl, _, range) = ALL.iter().find(|it| it.1 == name).ok_or("a known setting")?;
        let what = if *sysctl == Sysctl::Ports { "two ascending numbers" } else { "a number" };
        self.set(*sysctl, text).map_err(|_| format!("{what} from {} to {}", range.start(), range.end()))
    }

    pub(crate) fn set(&mut self, sysctl: Sysctl, text: &str) -> Result<(), Errno> {
        let number = |word: &str| word.parse().ok().filter(|it| ALL[sysctl as usize].2.contains(it));
        let words = text.split_whitespace().take(sysctl.numbers().count());
        let numbers: Vec<i64> = words.map(number).collect::<Option<_>>().ok_or(Errno::EINVAL)?;
        if numbers.len() < sysctl.numbers().count() || !numbers.is_sorted() {
            return Err(Errno::EINVAL);
        }
        self.0[sysctl.numbers()].copy_from_slice(&numbers);
        Ok(())
    }

    pub(crate) const fn get(&self, sysctl: Sysctl) -> i64 {
        self.0[sysctl as usize]
    }

    /// The content of its file.
    pub(crate) fn text(&self, sysctl: Sysctl) -> String {
        Vec::from_iter(self.0[sysctl.numbers()].iter().map(i64::to_string)).join("\t") + "\n"
    }

    /// The ports that Linux chooses for sockets that name none.
    pub(super) const fn ports(&self) -> RangeInclusive<u16> {
        self.get(Sysctl::Ports) as u16..=self.0[Sysctl::Ports as usize + 1] as u16
    }

    /// The value of an option. Unless a program has set it, some follow a setting.
    pub(crate) fn option(&self, options: &Options, key: Key) -> Option<i64> {
        let sysctl = match key {
            options::KEEP_IDLE => Sysctl::KeepAliveTime,
            options::KEEP_INTERVAL => Sysctl::KeepAliveInterval,
            options::KEEP_COUNT => Sysctl::KeepAliveProbes,
            options::SYN_COUNT => Sysctl::SynRetries,
            _ => return options.get(key),
        };
        Some(options.own(key).unwrap_or(self.get(sysctl)))
    }

    pub(super) fn value(&self, options: &Options, key: Key) -> i64 {
        self.option(options, key).unwrap_or(0)
    }
}
