//! The types of corosensei for Windows on ARM, where that crate does not compile.
//!
//! Creating a stack fails, so none of these types has a value. Everything but `blocking` works as elsewhere.

use std::convert::Infallible;
use std::marker::PhantomData;

pub(super) struct DefaultStack(Infallible);

impl DefaultStack {
    pub(super) fn new(_bytes: usize) -> Result<DefaultStack, &'static str> {
        Err("Windows on ARM is not supported; build for x86_64-pc-windows-msvc, or use WSL")
    }
}

pub(super) struct Yielder<Input, Yield>(Infallible, PhantomData<(Input, Yield)>);

impl<Input, Yield> Yielder<Input, Yield> {
    pub(super) fn suspend(&self, _value: Yield) -> Input {
        match self.0 {}
    }
}

#[expect(dead_code, reason = "no coroutine ever runs")]
pub(super) enum CoroutineResult<Yield, Return> {
    Yield(Yield),
    Return(Return),
}

pub(super) struct Coroutine<Input, Yield, Return>(DefaultStack, PhantomData<(Input, Yield, Return)>);

impl<Input, Yield, Return> Coroutine<Input, Yield, Return> {
    pub(super) fn with_stack(
        stack: DefaultStack,
        _code: impl FnOnce(&Yielder<Input, Yield>, Input) -> Return,
    ) -> Self {
        Coroutine(stack, PhantomData)
    }

    pub(super) fn resume(&mut self, _input: Input) -> CoroutineResult<Yield, Return> {
        match self.0.0 {}
    }

    pub(super) fn into_stack(self) -> DefaultStack {
        self.0
    }
}
