//! What the file of each kind of fault imports.

pub(super) use std::fmt;

pub(super) use serde::{Deserialize, Serialize};
pub(super) use stormglass_core::disk::CrashLoss;
pub(super) use stormglass_core::excuse::Harm;
pub(super) use stormglass_core::random::{Draws, Ratio};
pub(super) use stormglass_core::time::{Duration, Skew};
pub(super) use stormglass_core::tolerance::Impact;

pub(super) use super::check::Checker;
pub(super) use super::defaults::{
    every, half, is_default, is_every, is_half, is_once, none, once, power_loss,
};
pub(super) use super::definition::{Definition, LongestLatency, added, late, lossy, ms};
pub(super) use super::draw::{self, DrawContext};
pub(super) use super::text::{Route, clients, clock, counted, direction, drawn, unsynced};
pub(super) use super::weaker::{half_count, half_latency, half_skew, half_span, lose, only_wall, steps};
pub(super) use super::{Clients, Clock, Direction, Fault, Kind, Release, Target};
pub(super) use crate::effect::Effect;
pub(super) use crate::kind::Family;
pub(super) use crate::latency::Latency;
pub(super) use crate::nemesis::Participants;
pub(super) use crate::problem::Problem;
pub(super) use crate::random::{log_uniform, log_uniform_span, weighted};
pub(super) use stormglass_core::facts::Facts;
