//! Tests of the files in `ops/` with the real programs.

#[cfg(test)]
mod alerts;
#[cfg(test)]
mod api;
#[cfg(test)]
mod backups;
#[cfg(test)]
mod boards;
#[cfg(test)]
mod canary;
#[cfg(test)]
mod defaults;
#[cfg(test)]
mod guard_port;
#[cfg(test)]
mod image;
#[cfg(test)]
mod manual;
#[cfg(test)]
mod new_nodes;
#[cfg(test)]
mod outside;
#[cfg(test)]
mod package;
#[cfg(test)]
mod proxy;
#[cfg(test)]
mod readiness;
#[cfg(test)]
mod rehearse;
#[cfg(test)]
mod runbooks;
#[cfg(test)]
mod scrape;
#[cfg(test)]
mod traces;
