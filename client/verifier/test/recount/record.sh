#!/usr/bin/env bash
# Records the nights of recount.test.mjs again, with `tally` and `tally-node` from the PATH.
#
#   client/verifier/test/recount/record.sh [FIRST_PORT]
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
port=${1:-27300}
work=$(mktemp -d)
nodes=()
trap 'kill "${nodes[@]}" 2>/dev/null; wait; rm -rf "$work"' EXIT
cd "$work"

# Starts the election of rules.txt and roster.txt.
start() {
    night=$1
    tally election new --development "$night" --rules rules.txt --exact-rules --roster roster.txt --base-port "$port"
    port=$((port + 30))
    for node in n1 n2 n3; do
        tally-node --config "$night/nodes/$node/node.toml" &>/dev/null &
        nodes+=($!)
    done
    # shellcheck source=/dev/null
    . "$night/tally.env"
    until tally cluster init --key "$night/keys/admin/admin-1.key"; do sleep 1; done
    rm -rf "${here:?}/$night"
    mkdir "$here/$night"
}

# Runs a command that two people of a role sign.
by() {
    local keys=("$night/keys/$1"/*.key)
    shift
    tally "$@" --yes --key "${keys[0]}" --key "${keys[1]}"
}

# A rival ends with 6.
chair() { tally "$1" sheet.toml --yes --key "$night/chairs/$2.key" || [ $? = 6 ]; }

export_as() {
    case $night in
        caucus | national) tally export --format json --out "$here/$night/$1.json" ;;
        contests | delegates) tally export --format json --all-contests --out "$here/$night/$1" ;;
    esac
}

# Keeps only the files that a recount reads.
archive() {
    tally log archive "$night-log"
    mkdir -p "$here/$night/archive/tile"
    cp -r "$night-log"/{bundle,checkpoint} "$here/$night/archive"
    cp -r "$night-log/tile/entries" "$here/$night/archive/tile"
    cp "$night/fingerprint.txt" "$here/$night"
}

# Writes a sheet: the unit, then people and delegates for Ash, and for Elm.
caucus_sheet() {
    cat >sheet.toml <<SHEET
unit = "$1"
attendees = $(($2 + $4))
[groups]
ash = { first = $2, final = $2, delegates = $3 }
elm = { first = $4, final = $4, delegates = $5 }
SHEET
}

cat >rules.txt <<'RULES'
precinct-tally/rules/v1
title Example caucuses
viability 1 whole-room
viability 2 1/4
rounding up
half up
satellite 1 4
satellite 21 5
pool CD1 2 1 Satellites of district 1
group ash Di Ash
group elm Al Elm
RULES
cat >roster.txt <<'ROSTER'
precinct-tally/roster/v1
county alder 14 3 1 Alder
county birch 9 2 2 Birch
county canary 1 0 - Test line
unit barn precinct birch 4 Barn
unit campus satellite CD1 Campus
unit canary precinct canary 1 Test line
unit depot precinct birch 1 Depot
unit hall precinct alder 4 Hall
unit mill precinct alder 5 Mill
unit plant satellite CD1 Plant
unit school precinct birch 4 School
unit shed precinct alder 1 Shed
ROSTER
start caucus
caucus_sheet canary 0 0 0 0
chair submit canary
caucus_sheet mill 30 3 20 2
chair submit mill
caucus_sheet hall 10 1 30 3
chair submit hall
caucus_sheet campus 9 3 3 1
chair submit campus
caucus_sheet plant 10 2 15 3
chair submit plant
caucus_sheet shed 5 1 0 0
chair submit shed
by publisher publish --all --reason 'first results'
export_as early
caucus_sheet mill 20 2 30 3
chair correct mill
tally attest sheet.toml --yes --key caucus/chairs/mill.s.key
caucus_sheet hall 20 2 20 2
TALLY_OUTBOX=spare chair submit hall.b
by reviewer review hall --take spare/hall.*.receipt --reason 'the paper'
by registrar void shed --reason 'wrong card'
by registrar roster merge depot school --delegates 5 --reason 'one hall'
caucus_sheet school 10 1 40 4
by operator submit sheet.toml --channel phone --voucher "$(head -n 1 caucus/chairs/school.vouchers)"
by registrar roster add annex --name Annex --county alder --delegates 4 --reason 'hall split'
by registrar key replace --unit barn --out caucus/chairs/barn.new.key --plain --reason 'card lost'
caucus_sheet barn 22 2 18 2
chair submit barn.new
tally attest sheet.toml --yes --key caucus/chairs/barn.s.key
caucus_sheet annex 15 3 5 1
by reviewer recanvass sheet.toml --adopt --reason 'came by mail'
# Mill is confirmed and published, so this correction is a rival.
caucus_sheet mill 40 4 10 1
chair correct mill
by authority election amend --rename-candidate 'Di Ash=Di Aşh' --rename-precinct 'Mill=Old Mill' --reason misspelt
by publisher hold --unit plant --reason 'the chair is called'
export_as withheld
by publisher publish --unit plant --reason checked
by publisher close --reason 'all have reported'
by publisher certify
export_as certified
caucus_sheet campus 3 1 9 3
by reviewer recount sheet.toml --adopt --reason 'cards counted'
export_as corrected
archive

# Writes a sheet: the unit, the votes of Park and Ruiz, and those for and against the levy if it is asked there.
poll_sheet() {
    cat >sheet.toml <<SHEET
unit = "$1"
ballots = $(($2 + $3 + 1))
[groups.governor]
park = { votes = $2 }
ruiz = { votes = $3 }
yew = { votes = 0 }
rejected = 1
SHEET
    if [ $# = 5 ]; then printf '[groups.levy]\nno = { votes = %s }\nyes = { votes = %s }\nrejected = 1\n' "$5" "$4" >>sheet.toml; fi
}

cat >rules.txt <<'RULES'
precinct-tally/rules/v1
title Example poll
room ballots Ballots cast
each rejected Blank or rejected ballots
column votes Votes
result votes
must votes + rejected = ballots
contest governor Governor
group park Jo Park
group ruiz Ana Ruiz
contest levy Library levy
group no No
group yes Yes
sheet city governor levy
sheet rural governor
RULES
cat >roster.txt <<'ROSTER'
precinct-tally/roster/v1
county alder - - 1 Alder
county birch - - 1 Birch
county canary - 0 - Test line
unit canary precinct canary/rural 0 Test line
unit hall precinct alder/city - Hall
unit mill precinct alder/city - Mill
unit school precinct birch/rural - School
ROSTER
start contests
by authority election amend --contest governor --add-candidate 'yew=Cy Yew' --rename-contest 'Library levy=School levy' --reason 'filed late'
poll_sheet hall 20 40 35 25
chair submit hall
poll_sheet mill 25 30 15 40
chair submit mill
poll_sheet school 15 20
chair submit school
by registrar roster withdraw governor.yew --reason announced
by publisher publish --all --reason 'first results'
by publisher close --reason 'all have reported'
by publisher certify
export_as certified
poll_sheet canary 500 0
chair submit canary
export_as test-line
by authority election amend --contest governor --rename-candidate 'Ana Ruiz=Anna Ruiz' --reason misspelt
export_as renamed
archive

cat >rules.txt <<'RULES'
precinct-tally/rules/v1
title Example vote for delegates
room ballots Ballots cast
each rejected Blank or rejected ballots
column votes Votes
result votes
must votes + rejected = ballots
contest president President
delegates district 1 3
delegates district 2 3
delegates at-large 4
delegates qualify at-least 15/100
delegates rounding largest-fraction
group park Jo Park
group ruiz Ana Ruiz
group yew Cy Yew
contest levy Library levy
without rejected
group no No
group yes Yes
RULES
cat >roster.txt <<'ROSTER'
precinct-tally/roster/v1
county alder - - 1 Alder
county birch - - 2 Birch
unit hall precinct alder 200 Hall
unit mill precinct birch 200 Mill
ROSTER
start delegates

# Writes a sheet whose levy has fewer votes than ballots, and no blank ballots.
vote_sheet() {
    poll_sheet "$@" 5 4
    sed -i -e '$d' -e 's/^\[groups.governor\]/[groups.president]/' sheet.toml
}

vote_sheet hall 20 70
chair submit hall
vote_sheet mill 30 30
chair submit mill
by publisher publish --all --reason 'first results'
by publisher close --reason 'all have reported'
by publisher certify
export_as tied
vote_sheet mill 31 30
by reviewer recount sheet.toml --adopt --reason 'ballots counted'
export_as corrected
archive

cat >rules.txt <<'RULES'
precinct-tally/rules/v1
title Example caucuses for national delegates
viability 1 whole-room
viability 2 1/4
rounding up
half up
satellite 1 4
pool CD1 2 1 Satellites of district 1
group ash Di Ash
group elm Al Elm
national district 1 5
national district 2 3
national at-large 4
national leaders 2
national share 15/100
RULES
cat >roster.txt <<'ROSTER'
precinct-tally/roster/v1
county alder 5 3 1 Alder
county birch 4 2 2 Birch
unit barn precinct birch 4 Barn
unit campus satellite CD1 Campus
unit mill precinct alder 5 Mill
ROSTER
start national
caucus_sheet mill 30 3 20 2
chair submit mill
caucus_sheet barn 10 1 30 3
chair submit barn
caucus_sheet campus 9 3 3 1
chair submit campus
by publisher publish --all --reason 'first results'
export_as published
archive
