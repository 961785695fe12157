#!/usr/bin/env bash
# Runs rustdoc for ./ops/lint. A library is written as JSON into the folder $TALLY_RUSTDOC_JSON, for ops/dev/signatures.
# The pages of programs are discarded. In a shared folder, each crate would rebuild the search index of all crates,
# which takes longer than checking most of them.
set -euo pipefail

arguments=("$@")
if [[ " $* " == *" --crate-type lib "* ]]; then
    folder=$TALLY_RUSTDOC_JSON
    # The stable rustdoc has this format, but offers it only with this variable.
    export RUSTC_BOOTSTRAP=1
    arguments+=(-Z unstable-options --output-format json)
else
    folder=$(mktemp -d)
    trap 'rm -rf "$folder"' EXIT
fi
for index in "${!arguments[@]}"; do
    if [ "${arguments[index]}" = -o ]; then arguments[index + 1]=$folder; fi
done
rustdoc "${arguments[@]}"
