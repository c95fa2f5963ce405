//! Finds what may be an `Arc`, an `Rc`, a box or a channel of the standard library in the memory of this process.

use std::fs::File;
use std::ops::Range;
use std::os::unix::fs::FileExt;

use stormglass_programs::closures::{own_variables, used_len};

const WORD: u64 = 8;
/// Something with more owners than this is taken for other data.
const MOST_OWNERS: u64 = 1 << 16;
/// Of a list or a box, this many bytes are searched.
const MOST_BYTES: u64 = 512;
/// A channel has its head and its tail in lines of the cache, and the numbers of its senders and receivers in its last line.
const LINE: u64 = 128;

/// The memory of this process, in which a wrong address is only an error.
pub(super) struct Heap(pub(super) File);

/// A block that may count its owners.
pub(super) struct Counted {
    /// The offset of its pointer among the captures, or that of a list and its offset there.
    pub(super) path: (u64, Option<u64>),
    /// The address of its two counts, and the number of its owners now.
    pub(super) counts: u64,
    pub(super) owners: u64,
    pub(super) is_channel: bool,
    /// The offsets of the rest.
    pub(super) value: Range<u64>,
}

/// A block that is in use.
pub(super) struct Boxed {
    pub(super) path: (u64, Option<u64>),
    pub(super) address: u64,
    pub(super) len: u64,
    beginning: [u64; 8],
}

impl Heap {
    /// The blocks to which these captures point, and those to which these blocks do. Another allocator than that of the C library shows none.
    pub(super) fn boxes(&self, captures: Range<u64>) -> Vec<Boxed> {
        let boxed = |path, address| {
            let len = self.used_len(address)?;
            Some(Boxed { path, address, len, beginning: self.beginning(address, len) })
        };
        let (mut all, sample) = (Vec::new(), std::hint::black_box(vec![0_u8; 1_000]));
        let is_usual = self.used_len(sample.as_ptr() as u64).is_some_and(|it| (1_000..=1_016).contains(&it));
        for outer in
            self.words(captures).filter(|_| is_usual).filter_map(|(first, it)| boxed((first, None), it))
        {
            let inner = self.words(outer.address..outer.address + outer.len.min(MOST_BYTES));
            let inner = inner.filter_map(|(second, it)| boxed((outer.path.0, Some(second)), it));
            all.extend(inner.filter(|it| !self.may_count_owners(it)));
            all.push(outer);
        }
        all
    }

    /// A clone changes such a block: that of an `Arc`, or a small handle of a buffer, as in `Bytes`.
    fn may_count_owners(&self, block: &Boxed) -> bool {
        let is_handle =
            block.len <= 3 * WORD && block.beginning.iter().any(|&it| self.used_len(it).is_some());
        is_handle || self.owners(block.address, false).is_some()
    }

    /// Whether it has been neither freed nor counted down.
    pub(super) fn is_untouched(&self, block: &Boxed) -> bool {
        self.used_len(block.address).is_some() && self.beginning(block.address, block.len) == block.beginning
    }

    /// Whether a static points to it, as to the buffer of the standard output.
    pub(super) fn is_global(&self, block: &Boxed) -> bool {
        let variables = own_variables();
        let mut bytes = vec![0; (variables.end - variables.start) as usize];
        self.0.read_exact_at(&mut bytes, variables.start).is_ok()
            && bytes.as_chunks().0.contains(&block.address.to_ne_bytes())
    }

    fn used_len(&self, block: u64) -> Option<u64> {
        used_len(&|address| self.word(address), block)
    }

    /// Words beyond the block count as zero.
    fn beginning(&self, block: u64, len: u64) -> [u64; 8] {
        let word = |offset: u64| self.word(block + offset).filter(|_| offset < len).unwrap_or(0);
        std::array::from_fn(|index| word(index as u64 * WORD))
    }

    /// Those to which these captures point, also from a list or a box.
    pub(super) fn counted(&self, captures: Range<u64>) -> Vec<Counted> {
        let mut all = Vec::new();
        for (first, block) in self.words(captures) {
            let own = self.block((first, None), block);
            let len = self.len(block).filter(|_| own.is_none()).unwrap_or(0).min(MOST_BYTES);
            all.extend(own);
            all.extend(
                self.words(block..block + len)
                    .filter_map(|(second, it)| self.block((first, Some(second)), it)),
            );
        }
        all
    }

    /// `None` if these words are no counts, as after their block was freed.
    pub(super) fn owners(&self, counts: u64, is_channel: bool) -> Option<u64> {
        let [one, other] = [self.word(counts)?, self.word(counts + WORD)?];
        let owners =
            if is_channel { one.saturating_add(other) } else { one.min(other.saturating_mul(MOST_OWNERS)) };
        (owners > 0 && one.max(other) < MOST_OWNERS).then_some(owners)
    }

    fn block(&self, path: (u64, Option<u64>), block: u64) -> Option<Counted> {
        let len = self.len(block)?;
        let last_line = (len / LINE).saturating_sub(1) * LINE;
        let channel = (block.is_multiple_of(LINE) && last_line >= 2 * LINE).then_some((
            block + last_line,
            true,
            0..2 * LINE,
        ));
        [(block, false, 2 * WORD..len)].into_iter().chain(channel).find_map(|(counts, is_channel, value)| {
            Some(Counted { path, counts, owners: self.owners(counts, is_channel)?, is_channel, value })
        })
    }

    /// With another allocator than that of the C library, a block counts as small.
    fn len(&self, block: u64) -> Option<u64> {
        self.word(block).map(|_| self.size(block).unwrap_or(3 * WORD))
    }

    /// The C library keeps it before the block.
    fn size(&self, block: u64) -> Option<u64> {
        let size = self.word(block.checked_sub(WORD)?)? & !7;
        (32..1 << 20).contains(&size).then(|| size - WORD)
    }

    /// Each with its offset.
    fn words(&self, range: Range<u64>) -> impl Iterator<Item = (u64, u64)> {
        (0..(range.end - range.start) / WORD)
            .filter_map(move |it| Some((it * WORD, self.word(range.start + it * WORD)?)))
    }

    fn word(&self, address: u64) -> Option<u64> {
        let mut bytes = [0; WORD as usize];
        self.0.read_exact_at(&mut bytes, address).ok().map(|()| u64::from_ne_bytes(bytes))
    }
}
