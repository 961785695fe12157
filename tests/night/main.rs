//! Whole evenings from the chair's report to the press, with the commands that people use.

#[cfg(test)]
mod campaign;
mod demo;
#[cfg(test)]
mod drill;
#[cfg(test)]
mod evening;
#[cfg(test)]
mod full_disk;
#[cfg(test)]
mod headquarters;
#[cfg(test)]
mod interrupted_start;
#[cfg(test)]
mod keys;
#[cfg(test)]
mod laptop;
#[cfg(test)]
mod no_answer;
#[cfg(test)]
mod recovery;
#[cfg(test)]
mod safeguards;
#[cfg(test)]
mod two_histories;
#[cfg(test)]
mod waits;
