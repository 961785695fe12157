#!/usr/bin/env bash
# Fuzzes parsers of untrusted bytes with libFuzzer, guided by coverage: the named ones or all, each for SECONDS.
#
#   tests/fuzz/run.sh SECONDS [TARGET]...
#
# Inputs that reach new code stay in target/fuzz/TARGET, and the next run starts with them. An input that fails is
# saved in target/fuzz. Before you fix the fault, copy it into corpus/TARGET.
set -euo pipefail
cd "$(dirname "$0")/../.."

seconds=${1:?usage: run.sh SECONDS [TARGET]...}
shift
corpus=tests/fuzz/corpus
if (($# == 0)); then set -- "$corpus"/*; fi
work=$(realpath -m "${CARGO_TARGET_DIR:-target}/fuzz")

ops/dev/install.sh build
environment=$(ops/dev/rocksdb-cache.sh ensure)
eval "$environment"
cargo_fuzz=$(ops/dev/cargo-tool.sh cargo-fuzz 0.13.2)

for target in "${@##*/}"; do
    printf '\n== %s\n' "$target"
    mkdir -p "$work/$target"
    # Sanitizers need a nightly toolchain, and the parsers have no unsafe code. The longest input is above every limit
    # that parsers set on notes.
    TALLY_FUZZ_TARGET=$target "$cargo_fuzz" run --fuzz-dir tests/fuzz --dev --sanitizer none --target-dir "$work/build" \
        fuzz "$work/$target" "$corpus/$target" -- -max_total_time="$seconds" -max_len=70000 -timeout=10 \
        -artifact_prefix="$work/$target-" -verbosity=0 -print_funcs=0 -print_final_stats=1
done
