#!/usr/bin/env bash
# Runs rustc for ./ops/test, and compiles test programs without optimisation. The libraries that they link keep the
# level of Cargo.toml. Cargo has one level for a whole package, and optimising the tests takes longer than running them.
set -euo pipefail

for argument in "$@"; do
    if [ "$argument" = --test ]; then exec "$@" -C opt-level=0; fi
done
exec "$@"
