#!/usr/bin/env bash
# Runs rustdoc for ./ops/lint, and discards the pages. In a shared folder, each crate would rebuild the search index of
# all crates, which takes longer than checking most of them.
set -euo pipefail

arguments=("$@")
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
for index in "${!arguments[@]}"; do
    if [ "${arguments[index]}" = -o ]; then arguments[index + 1]=$folder; fi
done
rustdoc "${arguments[@]}"
