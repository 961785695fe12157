//! Tests with real processes, under faults and through their public interfaces. Each test has its own cluster, and at
//! its end checks the log as an outside auditor could.

#[cfg(test)]
mod behind;
#[cfg(test)]
mod callers;
#[cfg(test)]
mod ceremony;
#[cfg(test)]
mod certificates;
#[cfg(test)]
mod clocks;
#[cfg(test)]
mod contests;
#[cfg(test)]
mod cosigning;
#[cfg(test)]
mod damage;
#[cfg(test)]
mod disaster;
#[cfg(test)]
mod disk;
#[cfg(test)]
mod embargo;
#[cfg(test)]
mod failover;
#[cfg(test)]
mod followers;
#[cfg(test)]
mod freeze;
#[cfg(test)]
mod health;
#[cfg(test)]
mod hostile;
#[cfg(test)]
mod http_client;
#[cfg(test)]
mod identity;
#[cfg(test)]
mod kills;
#[cfg(test)]
mod levels;
#[cfg(test)]
mod log_time;
#[cfg(test)]
mod membership;
#[cfg(test)]
mod network;
#[cfg(test)]
mod old_log;
#[cfg(test)]
mod openapi;
#[cfg(test)]
mod over_http;
#[cfg(test)]
mod overlap;
#[cfg(test)]
mod overload;
#[cfg(test)]
mod ports;
#[cfg(test)]
mod public_log;
#[cfg(test)]
mod readers;
#[cfg(test)]
mod recovery;
#[cfg(test)]
mod refusals;
#[cfg(test)]
mod released_node;
#[cfg(test)]
mod restored;
#[cfg(test)]
mod rule_level;
#[cfg(test)]
mod short_disk_errors;
#[cfg(test)]
mod soak;
#[cfg(test)]
mod stall;
#[cfg(test)]
mod strangers;
#[cfg(test)]
mod switched;
#[cfg(test)]
mod traces;
#[cfg(test)]
mod wiped;
