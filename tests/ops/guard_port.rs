//! `ops/guard-port` with nftables, in front of a process that does not answer. `tests/machines` has it with a node.

use std::process::Command;

#[test]
#[ignore = "needs network namespaces; runs with ./ops/test --only ops"]
fn guard_closes_the_port_only_if_the_node_neither_runs_nor_waits_for_its_disk() {
    let script = xtask::root().join("tests/ops/guard_port.py");
    for (state, expected) in [("asleep", "closed"), ("busy", "open"), ("disk", "open")] {
        let mut command = Command::new("unshare");
        let command = command.args(["--net", "--pid", "--fork", "--mount-proc", "python3", "-B"]);
        let output = command.arg(&script).arg(state).output().unwrap();
        assert_eq!(
            output.stdout.trim_ascii(),
            expected.as_bytes(),
            "{output:?}"
        );
    }
}
