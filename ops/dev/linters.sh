#!/usr/bin/env bash
# Runs one linter on the files that are not exempt. ops/dev/lint_files.py selects them.
#
#   ops/dev/linters.sh biome | ruff | shellcheck | ty   checks, and changes no file
#   ops/dev/linters.sh fix                              formats, and applies the safe fixes of Biome and Ruff
#
# ShellCheck is the system's package. The other tools are installed once on each machine into
#   ${TALLY_CACHE_DIR:-${XDG_CACHE_HOME:-~/.cache}/tally}/<tool>-<version>/
set -euo pipefail
cd "$(dirname "$0")/../.."

usage() { sed -n '2,/^set -euo/s/^# \{0,1\}//p' ops/dev/linters.sh; }

declare -A versions=([biome]=2.6.13 [ruff]=0.17.9 [ty]=1.6.0)
cache=${TALLY_CACHE_DIR:-${XDG_CACHE_HOME:-$HOME/.cache}/tally}

# Runs a command with the files of a language as its last arguments. If there are no files, it does nothing.
with_files() {
    local language=$1
    shift
    python3 ops/dev/lint_files.py "$language" | sed 's,^,./,' | xargs --no-run-if-empty --delimiter '\n' "$@"
}

# Installs a tool if it is missing, and puts it first on the PATH.
require() {
    local tool=$1 folder=$cache/$1-${versions[$1]}
    if [ ! -e "$folder/installed" ]; then
        mkdir -p "$cache"
        # Only one process installs it. Others wait and then use the result.
        exec 9>"$folder.lock"
        flock 9
        if [ ! -e "$folder/installed" ]; then install "$tool" "$folder" >&2 9>&-; fi
        exec 9>&-
    fi
    PATH=$folder/bin:$PATH
}

install() {
    local tool=$1 folder=$2 version=${versions[$1]}
    printf 'installing %s %s in %s\n' "$tool" "$version" "$folder"
    rm -rf "$folder"
    if [ "$tool" = biome ]; then
        npm install --global --prefix "$folder" --ignore-scripts --no-audit --no-fund --loglevel error \
            "@biomejs/biome@$version"
    else
        python3 -m venv "$folder"
        "$folder/bin/pip" install --quiet --disable-pip-version-check --only-binary :all: "$tool==$version"
    fi
    touch "$folder/installed"
}

biome_check=(biome check --config-path .config/biome.jsonc --error-on-warnings)
ruff=(ruff --config .config/ruff.toml)
export RUFF_NO_CACHE=true

case ${1:-} in
    biome | ruff | shellcheck | ty | fix) ops/dev/install.sh lint && . ops/dev/node.sh ;;
    -h | --help) usage && exit 0 ;;
    *) usage >&2 && exit 64 ;;
esac

status=0
case $1 in
    biome)
        require biome
        with_files javascript "${biome_check[@]}" || status=1
        ;;
    ruff)
        require ruff
        with_files python "${ruff[@]}" check || status=1
        with_files python "${ruff[@]}" format --diff || status=1
        ;;
    shellcheck) with_files shell shellcheck --norc --external-sources --source-path SCRIPTDIR || status=1 ;;
    ty)
        require ty
        with_files python ty check --config-file .config/ty.toml --error-on-warning || status=1
        ;;
    fix)
        require biome
        require ruff
        with_files javascript "${biome_check[@]}" --write || status=1
        with_files python "${ruff[@]}" check --fix-only || status=1
        with_files python "${ruff[@]}" format || status=1
        ;;
esac
exit "$status"
