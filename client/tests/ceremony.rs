//! Creating an election as people do it: on several machines, some of them offline.

#[cfg(test)]
mod calendar;
#[cfg(test)]
mod cards;
#[cfg(test)]
mod contests;
#[cfg(test)]
mod installed;
#[cfg(test)]
mod pasted;
#[cfg(test)]
mod persons;
#[cfg(test)]
mod setup;
#[cfg(test)]
mod sheets;
#[cfg(test)]
mod steps;
