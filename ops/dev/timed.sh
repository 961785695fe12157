#!/usr/bin/env bash
# Runs a test or a compiler. If TALLY_TIMES names a file, it appends a line with the processor time in seconds, in user
# and in kernel mode, and the name of the test or crate. The time includes the children that the command has waited for.
name=${NEXTEST_TEST_NAME:+test $NEXTEST_BINARY_ID $NEXTEST_TEST_NAME}
name=${name:-${TALLY_TIMED_NAME:-}}
if [ -z "$name" ] || [ -z "${TALLY_TIMES:-}" ]; then exec "$@"; fi
TIMEFORMAT="%2U %2S $name"
# Cargo passes its own descriptors to the compiler, so this one must not have a fixed number.
exec {errors}>&2
{ time "$@" 2>&"$errors" {errors}>&-; } 2>>"$TALLY_TIMES"
