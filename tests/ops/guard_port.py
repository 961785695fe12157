"""Prints whether ops/guard-port closes the port of a node in this state. It is the first process of its namespaces."""

import os
import socket
import subprocess
import sys
import tempfile
from pathlib import Path

STATES = {
    "asleep": "import signal; signal.pause()",
    "busy": "while True: pass",
    # The parent of vfork waits as for a disk, and this child waits for a pipe that nobody writes.
    "disk": "import os; os.posix_spawn('/bin/sh', ['sh'], {}, file_actions=[(os.POSIX_SPAWN_OPEN, 0, 'pipe', 0, 0)])",
}
REQUESTS = 8

guard = Path(__file__).resolve().parents[2] / "ops/guard-port"
os.environ["PATH"] += ":/usr/sbin"
subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
with tempfile.TemporaryDirectory() as folder, socket.create_server(("127.0.0.1", 7100)) as port:
    os.chdir(folder)
    os.mkfifo("pipe")
    Path("node.toml").write_text('[api]\nlisten = "0.0.0.0:7100"\n\n[peers]\nlisten = "0.0.0.0:7101"\n')
    subprocess.Popen([sys.executable, "-c", STATES[sys.argv[1]], "tally-node", "--config", "node.toml"])
    subprocess.Popen([guard, "node.toml"], stdout=sys.stderr)
    port.settimeout(60)
    unanswered = [port.accept() for _ in range(REQUESTS)]
    tables = subprocess.run(["nft", "list", "tables"], check=True, capture_output=True, text=True).stdout
    print("closed" if "tally-port-7100" in tables else "open")
