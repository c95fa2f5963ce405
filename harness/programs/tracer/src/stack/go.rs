//! The table of functions that every program in Go has, even a stripped one. Its format is that of `runtime/symtab.go`.

use crate::arch::BREAK;
use crate::functions;

/// So many functions tell where the code begins, and so many starts are tried.
const SAMPLES: usize = 64;
const MOST_STARTS: usize = 1 << 16;
/// These functions have no caller on the same stack.
const OUTERMOST: [&str; 7] =
    ["goexit", "mstart", "rt0_go", "mcall", "systemstack", "morestack", "asmcgocall"];

pub(super) struct GoTable {
    bytes: Vec<u8>,
    count: usize,
    /// The size of an address. Since Go 1.18 it is 4, and addresses are relative to `text`.
    width: usize,
    text: u64,
    /// Whether the functions begin where this table says.
    is_verified: bool,
    /// The offsets of the names, of the encoded values, of the sorted list, and of what the offsets in that list count from.
    names: usize,
    values: usize,
    list: usize,
    functions: usize,
}

pub(super) struct Function {
    pub(super) name: String,
    /// The bytes that it has on the stack at this instruction; `None` if it has no caller.
    pub(super) size: Option<u64>,
}

impl GoTable {
    /// `text` is the address of the first function, if a symbol tells it. `code` is the section `.text` with its address.
    pub(super) fn new(bytes: Vec<u8>, text: Option<u64>, code: (u64, &[u8])) -> Option<GoTable> {
        let word = |index: usize| number(&bytes, 8 + 8 * index, 8);
        let (width, text, [names, values, list, functions]) = match number(&bytes, 0, 4)? {
            0xffff_fffb => (8, 0, [0, 0, 16, 0]),
            0xffff_fffa => (8, 0, [word(2)?, word(5)?, word(6)?, word(6)?]),
            0xffff_fff0 | 0xffff_fff1 => (
                4,
                text.or(word(2).map(|it| it as u64).filter(|&it| it != 0)).unwrap_or(code.0),
                [word(3)?, word(6)?, word(7)?, word(7)?],
            ),
            _ => return None,
        };
        let count = word(0)?;
        let is_inside = [count, names, values, list].iter().all(|&it| it < bytes.len());
        let is_verified = false;
        let mut table = GoTable { count, width, text, is_verified, names, values, list, functions, bytes };
        is_inside.then(|| {
            // In a stripped program with C code, only the loader knows the start.
            let others = (code.0..).step_by(16).take(if width == 4 { MOST_STARTS } else { 0 });
            let found = [text].into_iter().chain(others).find(|&text| table.begins_at(text, code));
            (table.text, table.is_verified) = (found.unwrap_or(text), found.is_some());
            table
        })
    }

    /// Whether most functions then follow the padding that the linker puts between them.
    fn begins_at(&self, text: u64, (start, code): (u64, &[u8])) -> bool {
        let is_padded = |index: &usize| {
            let offset = self
                .field(*index, 0)
                .and_then(|entry| text.checked_add(entry as u64)?.checked_sub(start + 1));
            matches!(offset.and_then(|it| code.get(it as usize..it as usize + 2)), Some(&[BREAK, next]) if next != BREAK)
        };
        let samples = (0..SAMPLES).map(|sample| self.count * sample / SAMPLES);
        samples.filter(|index| !is_padded(index)).nth(SAMPLES / 3).is_none()
    }

    /// The functions that can have breakpoints. The module for FIPS 140 can check its own code.
    pub(super) fn functions(&self) -> impl Iterator<Item = functions::Function> {
        (0..self.count).take_while(|_| self.is_verified).filter_map(|index| {
            let name = self.name(self.record(index)?)?;
            let is_left_out =
                ["go:", "go.buildid", "crypto/internal/fips140"].iter().any(|it| name.starts_with(it));
            // The path of a module begins with a domain.
            let path = name.split(['[', '(']).next()?;
            let is_standard =
                !path.starts_with("main.") && path.split_once('/').is_none_or(|it| !it.0.contains('.'));
            let [start, end] = [self.field(index, 0)?, self.field(index + 1, 0)?]
                .map(|it| self.text.wrapping_add(it as u64));
            (!is_left_out).then(|| functions::Function::new(start..end, is_standard))
        })
    }

    /// The entry or the record of a function, as the sorted list has them.
    fn field(&self, index: usize, field: usize) -> Option<usize> {
        number(&self.bytes, self.list + (2 * index + field) * self.width, self.width)
    }

    /// The offset of the fields of a function after its entry.
    fn record(&self, index: usize) -> Option<usize> {
        Some(
            self.functions.checked_add(self.field(index, 1)?).filter(|&it| it < self.bytes.len())?
                + self.width,
        )
    }

    fn name(&self, record: usize) -> Option<String> {
        let name = self.bytes.get(self.names + number(&self.bytes, record, 4)?..)?;
        Some(String::from_utf8_lossy(name.split(|&byte| byte == 0).next()?).into_owned())
    }

    pub(super) fn function(&self, address: u64) -> Option<Function> {
        let (bytes, field) = (&self.bytes, |index, field| self.field(index, field));
        let address = address.checked_sub(self.text)? as usize;
        let (mut low, mut high) = (0, self.count);
        (field(low, 0)?..field(high, 0)?).contains(&address).then_some(())?;
        while low + 1 < high {
            let middle = low.midpoint(high);
            *(if field(middle, 0)? <= address { &mut low } else { &mut high }) = middle;
        }
        let record = self.record(low)?;
        let name = self.name(record)?;
        let sizes = bytes.get(self.values + number(bytes, record + 12, 4)?..)?;
        let has_caller = name.strip_prefix("runtime.").is_none_or(|it| !OUTERMOST.contains(&it));
        Some(Function { size: value_at(sizes, address - field(low, 0)?).filter(|_| has_caller), name })
    }
}

fn number(bytes: &[u8], offset: usize, width: usize) -> Option<usize> {
    Some(bytes.get(offset..offset + width)?.iter().rfold(0, |number, &byte| number << 8 | usize::from(byte)))
}

/// Decodes pairs of a change of the value and the number of bytes of code for which it holds.
fn value_at(table: &[u8], offset: usize) -> Option<u64> {
    let mut bytes = table.iter();
    let mut next = || {
        let mut number = 0;
        for (shift, byte) in (0..35).step_by(7).zip(&mut bytes) {
            number |= i64::from(byte & 0x7f) << shift;
            if byte & 0x80 == 0 {
                return Some(number);
            }
        }
        None
    };
    let (mut value, mut end) = (-1, 0);
    while end <= offset {
        let change = next().filter(|&change| change != 0 || end == 0)?;
        value += (change >> 1) ^ -(change & 1);
        end += next()? as usize;
    }
    u64::try_from(value).ok()
}
