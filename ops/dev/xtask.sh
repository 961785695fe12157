#!/usr/bin/env bash
# Runs a task of `cargo xtask` in a fresh clone. It first gets what compiling needs.
set -euo pipefail
cd "$(dirname "$0")/../.."

ops/dev/install.sh build
environment=$(ops/dev/rocksdb-cache.sh ensure)
eval "$environment"
. ops/dev/node.sh
# Debian keeps servers there, and only root has these folders on the PATH.
PATH=$PATH:/usr/sbin:/sbin
if [[ ${TALLY_NIGHTLY:-0} = 0 ]]; then unset TALLY_NIGHTLY; fi
export RUSTC_WRAPPER=${RUSTC_WRAPPER:-$PWD/ops/dev/rustc.sh}
cargo build --locked --bin xtask
exec "${CARGO_TARGET_DIR:-target}/debug/xtask" "$@"
