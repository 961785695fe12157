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
    # shellcheck source=../../ops/dev/node.sh
    . "$here/../../ops/dev/node.sh"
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

# Without a network, setup must make the cards, find the package, and look for the machines.
read -r -d '' setup <<'END' || true
printf 'County,Precinct\nAlder,Library\n' >list.csv
(umask 077 && mkdir typed && cd typed && echo 'correct horse battery' | tee ana ben cleo machines)
tally election setup list.csv --yes --passphrases typed --night vote --candidate Ash --candidate Elm --election poll \
    --time-zone America/Chicago --opens '2040-01-31 7:00 PM' --pages one.invalid --second-pages two.invalid \
    --machines n1.invalid,n2.invalid,n3.invalid --holder Ana --holder Ben --holder Cleo --ssh-user admin
ls live/print
ssh -V
find . -mindepth 1 -delete
END
# Setup makes no keys in a folder that is deleted with the container.
home=$(mktemp -d)
chmod 777 "$home"
said=$(docker run --rm --network none -v "$home:/home/organiser" "${start##* }" bash -c "$setup" 2>&1 </dev/null)
rmdir "$home"
for text in cards-chairs.pdf /usr/share/tally/tally.deb 'n1.invalid leads nowhere' OpenSSH; do
    if [[ $said != *"$text"* ]]; then printf 'setup in the image does not say "%s":\n%s\n' "$text" "$said" >&2 && exit 1; fi
done
printf 'setup in the image makes the cards, and has the package and ssh\n'
