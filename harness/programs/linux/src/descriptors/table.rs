//! The descriptors of one process.

use nix::errno::Errno;

use super::FileId;

#[derive(Clone, Debug, Default)]
pub(crate) struct Table(Vec<Option<Descriptor>>);

#[derive(Clone, Copy, Debug)]
pub(crate) struct Descriptor {
    pub(crate) file: FileId,
    pub(crate) closes_on_exec: bool,
}

impl Table {
    pub(crate) fn file(&self, number: i32) -> Result<FileId, Errno> {
        self.0.get(number as usize).and_then(|slot| Some(slot.as_ref()?.file)).ok_or(Errno::EBADF)
    }

    pub(crate) fn get_mut(&mut self, number: i32) -> Result<&mut Descriptor, Errno> {
        self.0.get_mut(number as usize).and_then(Option::as_mut).ok_or(Errno::EBADF)
    }

    /// The lowest free number from `first` on.
    pub(crate) fn free(&self, first: i32) -> i32 {
        first + self.0.iter().skip(first as usize).take_while(|slot| slot.is_some()).count() as i32
    }

    /// Returns the file that had the number.
    pub(crate) fn set(&mut self, number: i32, file: FileId, closes_on_exec: bool) -> Option<FileId> {
        self.0.resize(self.0.len().max(number as usize + 1), None);
        self.0[number as usize].replace(Descriptor { file, closes_on_exec }).map(|old| old.file)
    }

    pub(crate) fn take(&mut self, number: i32) -> Result<FileId, Errno> {
        self.0.get_mut(number as usize).and_then(|slot| Some(slot.take()?.file)).ok_or(Errno::EBADF)
    }

    /// Removes the descriptors that pass a test, which may change the others.
    pub(crate) fn take_where(&mut self, mut test: impl FnMut(i32, &mut Descriptor) -> bool) -> Vec<FileId> {
        let taken = (0..).zip(&mut self.0).filter_map(|(number, slot)| slot.take_if(|it| test(number, it)));
        taken.map(|descriptor| descriptor.file).collect()
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (i32, FileId)> {
        (0..).zip(&self.0).filter_map(|(number, slot)| Some((number, slot.as_ref()?.file)))
    }
}
