//! Measures idle nodes. Each context switch is caused by a timer or a message that wakes the processor.

use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

use anyhow::Context;
use serde_json::json;
use tests::usage::{Usage, thread_switches};

use super::say;
use super::target::Nodes;

/// Wait before the measurement, because the databases are still writing.
const SETTLE_TIME: Duration = Duration::from_secs(5);

/// The activity of idle nodes.
#[derive(Debug)]
pub struct Idle {
    length: Duration,
    nodes: Vec<IdleNode>,
}

#[derive(Debug)]
struct IdleNode {
    switches: BTreeMap<String, u64>,
    processor: Duration,
}

pub(super) async fn run<N: Nodes>(nodes: &N, length: Duration) -> anyhow::Result<Idle> {
    say(&format!("the nodes are idle for {} s", length.as_secs()));
    tokio::time::sleep(SETTLE_TIME).await;
    let processes = nodes.processes()?;
    let before: Vec<IdleNode> = read_counters(&processes)?;
    tokio::time::sleep(length).await;
    let after = read_counters(&processes)?;
    let nodes = before.iter().zip(after);
    Ok(Idle {
        length,
        nodes: nodes.map(|(before, after)| after.since(before)).collect(),
    })
}

fn read_counters(processes: &[u32]) -> anyhow::Result<Vec<IdleNode>> {
    let nodes = processes.iter().map(|process| {
        Ok(IdleNode {
            switches: thread_switches(*process)?,
            processor: Usage::of(*process)?.cpu_time,
        })
    });
    let nodes: anyhow::Result<_> = nodes.collect();
    nodes.context("look at a node")
}

impl IdleNode {
    fn since(mut self, before: &Self) -> Self {
        for (name, count) in &mut self.switches {
            *count -= before
                .switches
                .get(name)
                .copied()
                .unwrap_or_default()
                .min(*count);
        }
        self.processor = self.processor.saturating_sub(before.processor);
        self
    }

    fn switches_a_second(&self, length: Duration) -> u64 {
        self.switches.values().sum::<u64>() / length.as_secs().max(1)
    }
}

impl Idle {
    /// One line with every figure.
    pub fn to_json(&self) -> String {
        let nodes = self.nodes.iter().map(|node| {
            json!({
                "switches_per_second": node.switches_a_second(self.length),
                "processor_ms": node.processor.as_millis(),
                "switches_by_thread": node.switches,
            })
        });
        let nodes: Vec<_> = nodes.collect();
        json!({ "seconds": self.length.as_secs(), "nodes": nodes }).to_string()
    }
}

impl fmt::Display for Idle {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (number, node) in (1..).zip(&self.nodes) {
            writeln!(
                formatter,
                "node {number}: {} thread switches a second, {} ms of processor time in {} s",
                node.switches_a_second(self.length),
                node.processor.as_millis(),
                self.length.as_secs(),
            )?;
            let mut threads: Vec<_> = node.switches.iter().collect();
            threads.sort_by_key(|(_, count)| std::cmp::Reverse(**count));
            for (name, count) in threads.into_iter().take(8) {
                writeln!(
                    formatter,
                    "  {name:16} {:>6}",
                    count / self.length.as_secs().max(1)
                )?;
            }
        }
        Ok(())
    }
}
