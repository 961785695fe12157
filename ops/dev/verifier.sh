#!/usr/bin/env bash
# Builds the second verifier (client/verifier) and runs its tests.
#
#   ops/dev/verifier.sh          builds and tests
#   ops/dev/verifier.sh build    only builds it, if a source has changed
#   ops/dev/verifier.sh types    checks types, and builds nothing
#   ops/dev/verifier.sh lock     checks the lock file against package.json
set -euo pipefail
cd "$(dirname "$0")/../.."
. ops/dev/node.sh
cd client/verifier

if [ "${1:-}" = lock ]; then
    # An existing installation would hide that the lock file no longer matches.
    said=$(npm ls --package-lock-only --all 2>&1) || {
        grep -E 'invalid|missing|extraneous' <<<"$said" >&2
        printf 'package-lock.json does not fit package.json: run npm install in client/verifier\n' >&2
        exit 1
    }
    exit 0
fi
# Tests that run at the same time call this script.
exec 9<package.json
flock 9
# The packages are installed once for each version of the lock file.
if [ ! -d node_modules ] || [ package-lock.json -nt node_modules ]; then
    npm ci --ignore-scripts --no-audit --no-fund --silent
    touch node_modules
fi
if [ "${1:-}" = types ]; then exec node_modules/.bin/tsc -p tsconfig.json --noEmit; fi
if [ ! -e dist/.built ] || [ -n "$(find src page/*.mjs page/main.js tsconfig.json package-lock.json -newer dist/.built -print -quit 2>&1)" ]; then
    npm run --silent build
    touch dist/.built
fi
flock --unlock 9
if [ "${1:-test}" = test ]; then
    npm test --silent
fi
