#!/usr/bin/env bash
# `ops/release try`: follows a release's notes, with the image and with the package, until a browser has a receipt.
# Without Docker's engine it uses the stand-in beside this file, which needs root.
#
#   tests/release/try.sh FOLDER
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
cd "$1"

if [ -z "${TALLY_IMAGE_STORE:-}" ]; then
    "$here/../../ops/dev/install.sh" try
    "$here/../../ops/pages" tools
    if ! docker info >/dev/null 2>&1; then
        if [ "$(id -u)" -ne 0 ]; then printf 'start Docker, or run this as root\n' >&2 && exit 69; fi
        printf 'No engine of Docker runs here, so a stand-in imitates its containers.\n'
        TALLY_IMAGE_STORE=$(mktemp -d)
        trap 'rm -rf "$TALLY_IMAGE_STORE"' EXIT
        export TALLY_IMAGE_STORE
        PATH=$here:$PATH "$here/../../ops/dev/namespaces.sh" "$here/try.sh" "$PWD"
        exit
    fi
fi

# The line of the notes that begins with these words.
noted() { grep --max-count 1 "^$1" NOTES.md; }

bash -c "$(noted 'docker load')"
start=$(noted 'docker run')
node "$here/first-receipt.mjs" "the image" "$start"

# The same Debian without Tally plays the volunteer's computer. Its libraries are installed, so apt is not needed.
package=$(noted 'sudo apt-get install' | sed 's,.* \./,/download/,')
install="dpkg --purge tally >/dev/null 2>&1 && dpkg --install $package && /sbin/runuser -u organiser -- bash -c \"$(noted 'cd ~')\""
node "$here/first-receipt.mjs" "the package" \
    "${start% *} --user root -v ${PWD@Q}:/download -e PATH=/usr/sbin:/usr/bin:/sbin:/bin ${start##* } bash -c ${install@Q}"
