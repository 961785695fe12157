//! Tests of three replicas, on real and on simulated disks and networks.

mod cluster;
mod simulation;
