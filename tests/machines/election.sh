# Makes an election of two precincts and all its keys, in the shell of docs/by-hand.md.
# shellcheck shell=bash disable=SC2154 # That page sets the variables.
cat > roster.txt <<END
precinct-tally/roster/v1
county adair 12 3 3 Adair
county canary 1 0 - Test line
unit P-0001 precinct adair 7 Greenfield 1
unit P-0002 precinct adair 5 Fontanelle
unit canary precinct canary 1 Test line
END
cat > rules.txt <<END
precinct-tally/rules/v1
title Rehearsal
safeguards
viability 1 whole-room
viability 2 1/4
viability 3 1/6
viability 4 15/100
rounding up
half up
satellite 1 1
group birch Birch
group cedar Cedar
group uncommitted Uncommitted
END
cat > election.toml <<END
election = "$election"
origin = "$origin"
kind = "rehearsal"
opens = "$opens"
closes = "$closes"
threshold = 1
roster = "roster.txt"
rules = "rules.txt"
roll = "sealed/roll.txt"
people = "people.txt"
machines = "machines.txt"
END
for person in authority-1 admin-1 admin-2 registrar-1 registrar-2 operator-1 operator-2 publisher-1 publisher-2 reviewer-1 reviewer-2; do
  key=$(tally --quiet key new --election "$election" --person $person --out $person.key --plain)
  echo "key ${person%-*} $key" >> people.txt
done
tally election chairs --election "$election" --roster roster.txt --out sealed
tally election new --plan election.toml --out ceremony --no-embargo
tally election sign ceremony/manifest.txt --key authority-1.key --yes
tally election assemble ceremony/manifest.authority-1.note --out-bundle bundle
cp sealed/chairs/canary.key canary.key
