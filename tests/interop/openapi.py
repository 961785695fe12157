"""Checks a running cluster against its own API description, with two programs by other authors.

A client that openapi-python-client generates must send a report, read it back and work at a desk. Then schemathesis
sends generated requests to every route, and must find no response that contradicts the description.

ops/dev/interop.sh calls it with a folder that has `cluster.json`, as `openapi.rs` writes it.
"""

import json
import os
import ssl
import subprocess
import sys
from pathlib import Path
from urllib.parse import urlsplit

import httpx

FOLDER = Path(sys.argv[1])
CLUSTER = json.loads((FOLDER / "cluster.json").read_text())
TRUST = ssl.create_default_context(cafile=CLUSTER["authority"])
TOOLS = Path(sys.executable).parent
EXAMPLES = 200 if "TALLY_NIGHTLY" in os.environ else 10

# After an act that ends the session, all others would be refused unread.
HOOKS = """
import schemathesis

@schemathesis.hook
def before_call(context, case, kwargs):
    if case.body in ({"act": "sign_out"}, {"act": {"dismiss": {"person": 1}}}):
        case.body = {"act": "stay"}
"""


def run(program, *arguments):
    environment = {**os.environ, "PATH": f"{TOOLS}{os.pathsep}{os.environ['PATH']}", "NO_PROXY": "*"}
    done = subprocess.run([TOOLS / program, *arguments], cwd=FOLDER, env=environment, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout + done.stderr


def use_generated_client():
    output = run("openapi-python-client", "generate", "--path", "openapi.json", "--meta", "none")
    # This generator cannot send plain text or receive images and PDFs, and says so. So it leaves out the route for
    # findings, which takes only a signed text. It must leave out nothing else.
    routes = ["/v1/headquarters/findings", "/v1/headquarters/statement", "/v1/scans/{image}", "/v1/submissions"]
    assert [line.split()[3] for line in output.splitlines() if "WARNING" in line] == routes, output
    assert output.count("Unsupported content") == len(routes) and "Unable" not in output, output
    sys.path.insert(0, str(FOLDER))
    from tally_client import AuthenticatedClient, models
    from tally_client.api.default import (
        get_exports_csv,
        get_results,
        get_units_by_unit,
        post_headquarters_acts,
        post_submissions,
    )

    client = AuthenticatedClient(CLUSTER["url"], token=CLUSTER["session"], verify_ssl=TRUST)
    before = get_results.sync(client=client, unreleased=True)
    receipt = post_submissions.sync(client=client, body=models.NoteJson(note=CLUSTER["note"]))
    assert receipt.index >= before.tree_size, receipt
    unit = get_units_by_unit.sync(CLUSTER["unit_of_note"], client=client)
    assert unit.head.index == receipt.index, unit
    assert CLUSTER["parameters"]["path.unit"] in get_exports_csv.sync(client=client)
    request = models.DeskRequestAct(models.ActNext(models.ActNextFields(queue=models.Queue.PHOTOS)))
    desk = post_headquarters_acts.sync(client=client, body=request)
    assert desk.item.matter.photo.images[0].stored, desk
    print("openapi-python-client: its client sent a report, read it back, and took a photograph at a desk")


def run_schemathesis(name, settings, *options):
    """Returns the responses as pairs of path and status."""
    (FOLDER / "hooks.py").write_text(HOOKS)
    (FOLDER / f"{name}.toml").write_text(f'hooks = "hooks"\n{settings}')
    run(
        *("schemathesis", "--config-file", f"{name}.toml", "run", "openapi.json", "--url", CLUSTER["url"]),
        *("--tls-verify", CLUSTER["authority"], "--header", f"Authorization: Bearer {CLUSTER['session']}"),
        # A schema cannot say that a note has a valid signature or that a text is an id, so valid data may be refused.
        *("--checks", "all", "--exclude-checks", "positive_data_acceptance"),
        # This check measures the machine's load.
        *("--suppress-health-check", "too_slow"),
        # The streams of events never end. `cluster/openapi.rs` and the browsers read them.
        *("--exclude-path-regex", "/events$", "--report-har-path", f"{name}.har", "--no-color", *options),
    )
    entries = json.loads((FOLDER / f"{name}.har").read_text())["log"]["entries"]
    return [(urlsplit(entry["request"]["url"]).path, entry["response"]["status"]) for entry in entries]


def main():
    document = httpx.get(f"{CLUSTER['url']}/v1/openapi.json", verify=TRUST, trust_env=False)
    (FOLDER / "openapi.json").write_bytes(document.content)
    use_generated_client()

    # Invented ids are answered with 404, so one run uses real ones.
    values = "".join(f'"{name}" = {json.dumps(value)}\n' for name, value in CLUSTER["parameters"].items())
    options = ("--include-method", "GET", "--phases", "fuzzing", "--mode", "positive", "--max-examples", "4")
    real = run_schemathesis("real", f"[parameters]\n{values}", *options, "--seed", "1")
    answered = {path for path, status in real if status == 200}
    assert len(answered) >= 25, sorted(answered)

    seed = ("--seed", os.environ.get("TALLY_SEED", "1"))
    options = ("--phases", "coverage,fuzzing", "--max-examples", str(EXAMPLES), *seed)
    invented = run_schemathesis("invented", "", *options)
    assert invented.count(("/v1/headquarters/acts", 200)) >= 20
    statuses = [status for _, status in real + invented]
    counts = {status: statuses.count(status) for status in sorted(set(statuses))}
    print("figures", json.dumps({"requests": len(statuses), "paths_with_200": len(answered), "statuses": counts}))


main()
