#!/usr/bin/env bash
# Fuzzes each parser of untrusted bytes for SECONDS, starting with the corpus and a new seed each time.
#
#   tests/fuzz/run.sh SECONDS [SEED]
#
# The script prints the seed. The same seed gives the same inputs. Before you fix a fault, put the input that failed
# into `corpus/TARGET/`.
set -euo pipefail
cd "$(dirname "$0")/../.."

seconds=${1:?usage: run.sh SECONDS [SEED]}
seed=${2:-$(date +%s)}
eval "$(ops/dev/rocksdb-cache.sh ensure)"
export TALLY_FUZZ_SECONDS=$seconds TALLY_FUZZ_SEED=$seed
exec cargo test --locked --quiet --workspace --test fuzz -- --nocapture no_mutation
