#!/usr/bin/env bash
# Checks the crates in Cargo.lock against .deny.toml.
#
#   ops/dev/dependencies.sh                    licences, banned crates, duplicate versions and sources
#   ops/dev/dependencies.sh --advisories DIR   known vulnerabilities, by this copy of a database in RustSec's format
#
# The second form uses no network. It needs the crates and cargo-deny, which the first form downloads.
set -euo pipefail

usage() { sed -n '2,/^set -euo/s/^# \{0,1\}//p' "$0"; }
database=
case $#:${1:-} in
    0:) ;;
    2:--advisories)
        database=$(realpath -m -- "$2")
        # An empty database would pass.
        dates=$(grep -rhoE --include '*.md' '^date = "[0-9-]{10}"' "$database/crates" 2>/dev/null | sort) || {
            printf '%s is not an advisory database: it has no advisory in a file crates/NAME/ID.md\n' "$2" >&2
            exit 64
        }
        ;;
    1:-h | 1:--help) usage && exit 0 ;;
    *) usage >&2 && exit 64 ;;
esac
cd "$(dirname "$0")/../.."

cargo_deny=$(ops/dev/cargo-tool.sh cargo-deny 0.20.2)
if [ -z "$database" ]; then exec "$cargo_deny" --locked --log-level error check bans licenses sources; fi

printf 'advisories: %d; the newest is from %s\n' "$(wc -l <<<"$dates")" "${dates: -11:10}"
TALLY_ADVISORIES=$(mktemp -d)
export TALLY_ADVISORIES
trap 'rm -rf "$TALLY_ADVISORIES"' EXIT
# cargo-deny reads only its own clone of RustSec's database, whose name ends with a hash of the URL.
clone=$TALLY_ADVISORIES/advisory-db-3157b0e258782691
mkdir -p "$clone/.git"
touch "$clone/.git/FETCH_HEAD"
cp -rL "$database/crates" "$clone"
"$cargo_deny" --frozen check --warn unmaintained --hide-inclusion-graph advisories
