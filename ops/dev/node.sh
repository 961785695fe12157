# shellcheck shell=bash
# Scripts read this file to have Node.js 26 or newer on their PATH. Debian's is older, so it may be downloaded.
if ! node -e 'process.exit(parseInt(process.versions.node) < 26 ? 1 : 0)' 2>/dev/null; then
    prebuilt_node=$("$(dirname "${BASH_SOURCE[0]}")/prebuilt.sh" node) || return
    PATH=$(dirname "$prebuilt_node"):$PATH
fi
