//! The resource use of a process, read from proc(5).

use std::collections::BTreeMap;
use std::fs;
use std::time::Duration;

use anyhow::Context;

/// Ticks per second in which the kernel counts processor time (`USER_HZ`).
const TICKS_PER_SECOND: u32 = 100;

/// Processor time since the start of a process, and its current memory.
#[derive(Debug, Clone, Copy, Default)]
pub struct Usage {
    /// Processor time, including the kernel's work for the process.
    pub cpu_time: Duration,
    pub resident_kib: u64,
}

impl Usage {
    /// Reads the resource use of the process with this id.
    pub fn of(process: u32) -> anyhow::Result<Self> {
        let read = |name| {
            let path = format!("/proc/{process}/{name}");
            fs::read_to_string(&path).with_context(|| format!("read `{path}`"))
        };
        let processor = processor_time(&read("stat")?).context("read the processor time")?;
        let resident_kib = resident(&read("status")?).context("read the memory")?;
        Ok(Self {
            cpu_time: processor,
            resident_kib,
        })
    }
}

/// Number of context switches since the start of a process, by thread name.
pub fn thread_switches(process: u32) -> anyhow::Result<BTreeMap<String, u64>> {
    let path = format!("/proc/{process}/task");
    let threads = fs::read_dir(&path).with_context(|| format!("read `{path}`"))?;
    let mut switches = BTreeMap::new();
    for thread in threads.flatten() {
        // A thread may end in the meantime.
        let Ok(status) = fs::read_to_string(thread.path().join("status")) else {
            continue;
        };
        let (name, count) = switches_of(&status).context("read the switches of a thread")?;
        *switches.entry(name.to_owned()).or_default() += count;
    }
    Ok(switches)
}

fn switches_of(status: &str) -> Option<(&str, u64)> {
    let field = |name| status.lines().find_map(|line| line.strip_prefix(name));
    let count = |name| field(name)?.trim().parse::<u64>().ok();
    let voluntary_switches = count("voluntary_ctxt_switches:")?;
    let name = field("Name:")?.trim();
    Some((
        name,
        voluntary_switches.checked_add(count("nonvoluntary_ctxt_switches:")?)?,
    ))
}

/// Reads `utime` and `stime`, fields 14 and 15. The name of the program, field 2, may contain spaces and brackets.
fn processor_time(stat: &str) -> Option<Duration> {
    let (_, fields) = stat.rsplit_once(')')?;
    let mut times = fields.split_whitespace().skip(11);
    let user: u64 = times.next()?.parse().ok()?;
    let kernel: u64 = times.next()?.parse().ok()?;
    Some(Duration::from_secs(user.checked_add(kernel)?) / TICKS_PER_SECOND)
}

fn resident(status: &str) -> Option<u64> {
    let line = status
        .lines()
        .find_map(|line| line.strip_prefix("VmRSS:"))?;
    line.trim().trim_end_matches("kB").trim().parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn processor_time_is_read_behind_a_name_with_brackets() {
        let stat = "42 (a (b) c) S 1 2 3 4 5 6 7 8 9 10 150 25 0 0 20 0 1 0 100";
        assert_eq!(processor_time(stat), Some(Duration::from_millis(1750)));
        assert_eq!(processor_time("42 (a) S 1"), None);
        assert_eq!(resident("Name:\ta\nVmRSS:\t  2048 kB\n"), Some(2048));
    }

    #[test]
    fn both_kinds_of_switches_count() {
        let status =
            "Name:\tlog writer\nvoluntary_ctxt_switches:\t40\nnonvoluntary_ctxt_switches:\t2\n";
        assert_eq!(switches_of(status), Some(("log writer", 42)));
        assert_eq!(switches_of("Name:\tlog writer\n"), None);
    }

    #[test]
    fn this_process_uses_something() {
        let usage = Usage::of(std::process::id()).unwrap();
        assert!(usage.resident_kib > 0);
    }
}
