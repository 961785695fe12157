#!/usr/bin/env bash
# Builds a release of the last commit, tries it, and publishes it to a local registry and a stand-in for GitHub.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)

skip() { printf 'skipped: a release # %s\n' "$1" && exit 77; }
fail() { printf '%s\n' "$*" >&2 && exit 1; }

if [ $# -eq 0 ]; then
    [ "$(id -u)" -eq 0 ] || skip "needs root"
    grep -q bookworm /etc/os-release || skip "needs Debian 12"
    "$root/ops/dev/install.sh" ops
    "$root/ops/release" build --repository Example/Tally
    "$root/ops/release" try
    exec "$root/ops/dev/namespaces.sh" "$0" "$root/target/download"
fi

files=$1/files work=$(mktemp -d)
printf 'version: 0.1\nstorage: { filesystem: { rootdirectory: %s } }\nhttp: { addr: "127.0.0.1:5000" }\n' "$work/registry" >"$work/registry.yml"
docker-registry serve "$work/registry.yml" >"$work/log" 2>&1 &
trap 'kill $!; rm -rf "$work"' EXIT
mkdir -p "$work"/{github,home/.config/containers}
printf '[[registry]]\nlocation = "127.0.0.1:5000"\ninsecure = true\n' >"$work/home/.config/containers/registries.conf"
# The tag is set in a clone.
git clone --quiet --no-tags "$root" "$work/clone"
git -C "$work/clone" checkout --quiet --detach "$(<"$1/commit")"
version=$(sed -n '1s/^# Tally //p' "$files/NOTES.md")
echo '{}' >"$work/attestation.json"
# skopeo looks for its settings in the home folder.
export RUSTUP_HOME=${RUSTUP_HOME:-$HOME/.rustup} HOME=$work/home GITHUB=$work/github PATH=$root/tests/release:$PATH

publish() { "$work/clone/ops/release" publish --out "${files%/files}" --registry 127.0.0.1:5000 --attestation "$work/attestation.json" --tag "$1"; }
refuses() {
    if publish "$1" >"$work/said" 2>&1; then fail "published in spite of: $2"; fi
    grep -F "$2" "$work/said" || fail "$(<"$work/said")"
}
has_image() { skopeo inspect --raw "docker://127.0.0.1:5000/example/$1:$version" >/dev/null 2>&1; }

refuses v0.0.1 "so give --tag v$version"
refuses "v$version" "must name this commit"
git -C "$work/clone" tag "v$version"
sed --in-place "s/^## $version .*/## $version (not released yet)/" "$work/clone/CHANGELOG.md"
refuses "v$version" "no date"
git -C "$work/clone" checkout --quiet CHANGELOG.md
touch "$GITHUB/damage"
refuses "v$version" "the release stays a draft"
if has_image tally || [ "$(<"$GITHUB/is-draft")" != true ]; then fail "a damaged release was published"; fi
rm "$GITHUB/damage"
publish "v$version"
has_image tally
has_image tally/node
[ "$(<"$GITHUB/is-draft")" = false ]
test -e "$GITHUB/files/attestation.json"
grep -qF "/example/tally:$version" "$GITHUB/notes"
refuses "v$version" "published already"
