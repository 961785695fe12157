#!/usr/bin/env bash
# Prints how many lines of product code each commit adds or removes, and the sum.
#
#   ops/dev/product-lines.sh FROM..TO [FROM..TO]...
#
# Product code is Rust without tests, benchmarks, generated files, automation, comments and blank lines.
set -euo pipefail
cd "$(dirname "$0")/../.."

if (($# == 0)); then
    sed -n '2,/^set -euo/s/^# \{0,1\}//p' "$0" >&2
    exit 2
fi

# A module of tests within a file is its last item.
lines() {
    git grep -e '' "$1" -- '*.rs' | awk -F : '
        $2 != file { file = $2; marked = 0
            skip = file ~ /(^|\/)(tests|benches|examples|testkit|xtask|generated|gen)(\/|\.rs)|_tests\.rs/ }
        skip { next }
        { line = substr($0, length($1 $2) + 3) }
        marked && line ~ /^ *(pub[^ ]* )?mod [a-z_]+ \{/ { skip = 1; count--; next }
        { marked = line ~ /#\[cfg\(test\)\]$/ }
        line !~ /^[ \t]*(\/\/|$)/ { count++ }
        END { print count }'
}

sum=0
for range in "$@"; do
    before=$(lines "${range%..*}")
    printf '%7d lines at %s\n' "$before" "${range%..*}"
    for commit in $(git rev-list --first-parent --reverse "$range" -- '*.rs'); do
        after=$(lines "$commit")
        printf '%+7d %s\n' $((after - before)) "$(git log -1 --format='%h %s' "$commit")"
        sum=$((sum + after - before)) before=$after
    done
done
printf '%+7d in all\n' "$sum"
