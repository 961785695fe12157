#!/usr/bin/env bash
# Runs rustc for ./ops/demo and ./ops/test. Cargo does not see the options that are added here, so it keeps all that it
# has compiled.
set -euo pipefail

added=()
# Optimising the tests takes longer than running them. The libraries that they link keep the level of Cargo.toml.
if [[ " $* " == *" --test "* ]]; then added+=(-C opt-level=0); fi
# Optimising across the units of a crate would add a fifth to its compile time.
if [[ " $* " == *" embed-bitcode=no "* && " $* " != *" lto="* ]]; then added+=(-C lto=off); fi
# ./ops/test --quick names a folder. In small units, a changed line compiles little again.
if [ -n "${TALLY_INCREMENTAL:-}" ] && [[ ${CARGO_MANIFEST_DIR:-} == "${0%/ops/dev/*}"/* ]]; then
    added+=(-C "incremental=$TALLY_INCREMENTAL" -C codegen-units=256)
fi
exec "$@" "${added[@]}"
