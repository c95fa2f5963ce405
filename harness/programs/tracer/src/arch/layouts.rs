//! The structures of system calls whose layout depends on the architecture.

/// What `stat` tells about a file.
#[derive(Clone, Copy, Debug, Default)]
pub struct Stat {
    /// The device that has the file.
    pub device: u64,
    /// Its number on that device.
    pub inode: u64,
    /// The number of its names.
    pub links: u64,
    /// Its type and permissions.
    pub mode: u32,
    /// Its user, and also its group.
    pub owner: u32,
    /// The device that it stands for.
    pub special_device: u64,
    /// Its length in bytes.
    pub len: u64,
    /// The times of the last access, modification and change of status, in nanoseconds since 1970.
    pub times: [i64; 3],
}

impl Stat {
    /// The bytes of `struct stat`.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        self.encode_with_group(self.owner)
    }

    /// The same for a file whose group is not its user.
    #[doc(hidden)]
    #[must_use]
    pub fn encode_with_group(&self, group: u32) -> Vec<u8> {
        let (mode, owner) = (u64::from(self.mode), u64::from(self.owner));
        let mut words =
            vec![self.device, self.inode, self.links, mode | owner << 32, group.into(), self.special_device];
        words.extend([self.len, 4096, self.blocks()]);
        for time in self.times {
            words.extend([time.div_euclid(1_000_000_000) as u64, time.rem_euclid(1_000_000_000) as u64]);
        }
        words.extend([0; 3]);
        words.into_iter().flat_map(u64::to_ne_bytes).collect()
    }

    /// The number of blocks of 512 bytes.
    #[must_use]
    pub const fn blocks(&self) -> u64 {
        self.len.div_ceil(4096) * 8
    }
}

/// The size of `struct epoll_event`, which is packed on this architecture.
pub const EPOLL_EVENT_SIZE: usize = 12;

/// The bytes of `struct epoll_event`.
#[must_use]
pub fn encode_epoll_event(events: u32, data: u64) -> [u8; EPOLL_EVENT_SIZE] {
    let mut bytes = [0; EPOLL_EVENT_SIZE];
    bytes[..4].copy_from_slice(&events.to_ne_bytes());
    bytes[4..].copy_from_slice(&data.to_ne_bytes());
    bytes
}

/// The events and the data of `struct epoll_event`.
#[must_use]
pub const fn decode_epoll_event([a, b, c, d, data @ ..]: [u8; EPOLL_EVENT_SIZE]) -> (u32, u64) {
    (u32::from_ne_bytes([a, b, c, d]), u64::from_ne_bytes(data))
}
