//! The table of functions that every program in Go has, even a stripped one. Its format is that of `runtime/symtab.go`.

/// These functions have no caller on the same stack.
const OUTERMOST: [&str; 7] =
    ["goexit", "mstart", "rt0_go", "mcall", "systemstack", "morestack", "asmcgocall"];

pub(super) struct GoTable {
    bytes: Vec<u8>,
    count: usize,
    /// The size of an address. Since Go 1.18 it is 4, and addresses are relative to `text`.
    width: usize,
    text: u64,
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
    /// `in_memory` reads an address at an offset of the table, which the loader may have relocated.
    pub(super) fn new(bytes: Vec<u8>, text: u64, in_memory: impl Fn(u64) -> Option<u64>) -> Option<GoTable> {
        let word = |index: usize| number(&bytes, 8 + 8 * index, 8);
        let (width, text, [names, values, list, functions]) = match number(&bytes, 0, 4)? {
            0xffff_fffb => (8, 0, [0, 0, 16, 0]),
            0xffff_fffa => (8, 0, [word(2)?, word(5)?, word(6)?, word(6)?]),
            0xffff_fff0 | 0xffff_fff1 => (
                4,
                in_memory(24).filter(|&it| it != 0).unwrap_or(text),
                [word(3)?, word(6)?, word(7)?, word(7)?],
            ),
            _ => return None,
        };
        let count = word(0)?;
        let is_inside = [count, names, values, list].iter().all(|&it| it < bytes.len());
        is_inside.then_some(GoTable { count, width, text, names, values, list, functions, bytes })
    }

    pub(super) fn function(&self, address: u64) -> Option<Function> {
        let GoTable { bytes, width, .. } = self;
        let address = address.checked_sub(self.text)? as usize;
        let field =
            |index: usize, field: usize| number(bytes, self.list + (2 * index + field) * width, *width);
        let (mut low, mut high) = (0, self.count);
        (field(low, 0)?..field(high, 0)?).contains(&address).then_some(())?;
        while low + 1 < high {
            let middle = low.midpoint(high);
            *(if field(middle, 0)? <= address { &mut low } else { &mut high }) = middle;
        }
        let record = self.functions.checked_add(field(low, 1)?).filter(|&it| it < bytes.len())? + width;
        let name = bytes.get(self.names + number(bytes, record, 4)?..)?.split(|&byte| byte == 0).next()?;
        let name = String::from_utf8_lossy(name).into_owned();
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
