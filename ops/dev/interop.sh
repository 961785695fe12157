#!/usr/bin/env bash
# Verifies receipts and the public log with programs by other authors, and prints what each accepts and refuses.
#
#   ops/dev/interop.sh FOLDER     N.VERSION.receipt, policy.VERSION.txt, nodes.txt and authority.pem, as `tests/interop` writes them
#   ops/dev/interop.sh FOLDER openapi   checks the API description instead (`tests/interop/openapi.py`)
#   ops/dev/interop.sh --python   only checks that a suitable Python is installed
#
# The programs come from PyPI with pinned versions, and are installed only in the target directory. Python 3.12 or newer
# is required. Set `PYTHON` to choose one; otherwise the script looks for it.
set -euo pipefail
cd "$(dirname "$0")/../.."

folder=${1:?usage: interop.sh FOLDER}
script=${2:-check}
packages=(aics-tlog==0.2.1 proofbundle==6.3.1 sigstore==4.5.1)
if [ "$script" = openapi ]; then packages=(openapi-python-client==0.29.1 schemathesis==4.32.5); fi
place=${CARGO_TARGET_DIR:-target}/interop/$script
is_new_enough='import sys; sys.exit(sys.version_info < (3, 12))'
if [ ! -x "$place/bin/python" ] || ! "$place/bin/python" -c "$is_new_enough"; then
    found=
    for python in "${PYTHON:-}" python3 python3.13 python3.12 "$HOME"/.pyenv/versions/3.1[2-9]*/bin/python; do
        if [ -n "$python" ] && "$python" -c "$is_new_enough" 2>/dev/null; then
            found=$python
            break
        fi
    done
    if [ -z "$found" ]; then
        echo "Python 3.12 or newer is missing: install it, or name one with PYTHON=" >&2
        exit 69
    fi
    if [ "$folder" != --python ]; then "$found" -m venv --clear "$place"; fi
fi
if [ "$folder" = --python ]; then exit 0; fi
"$place/bin/pip" install --quiet --disable-pip-version-check "${packages[@]}"
exec "$place/bin/python" "tests/interop/$script.py" "$folder"
