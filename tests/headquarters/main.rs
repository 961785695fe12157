//! Headquarters on a real cluster: signed-in people, waiting calls and photographs, and failing nodes.

#[cfg(test)]
mod access;
#[cfg(test)]
mod busy;
#[cfg(test)]
mod calls;
#[cfg(test)]
mod canvass;
mod cards;
#[cfg(test)]
mod dovecot;
#[cfg(test)]
mod exchange;
#[cfg(test)]
mod forget;
#[cfg(test)]
mod killed;
#[cfg(test)]
mod later_cards;
#[cfg(test)]
mod lying_node;
#[cfg(test)]
mod mailbox;
#[cfg(test)]
mod networks;
#[cfg(test)]
mod other_election;
#[cfg(test)]
mod photographs;
#[cfg(test)]
mod publishers;
#[cfg(test)]
mod reasons;
#[cfg(test)]
mod recovered;
#[cfg(test)]
mod slips;
#[cfg(test)]
mod strangers;
#[cfg(test)]
mod typing;
