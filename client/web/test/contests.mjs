// A small election with contests. Every precinct has the governor and the levy, and one of two districts.
export const RULES = `precinct-tally/rules/v1
title Straw polls
room ballots Ballots cast
each rejected Blank or rejected
column votes Votes
result votes
must votes + rejected = ballots
contest governor Governor
group ash Ash
group elm Elm
contest levy Shall the <b>library</b> levy be renewed?
group no No
group yes Yes
contest house House district 1
group fir Fir
group oak Oak
contest house-2 House district 2
group ash Ash
group yew Yew
sheet s1 governor levy house
sheet s2 governor levy house-2
`;

export const ROSTER = `precinct-tally/roster/v1
county alder - - - Alder
county canary - 0 - Test line
unit P-1 precinct alder/s1 900 North
unit P-2 precinct alder/s2 - South
unit canary precinct canary/s1 - Test line
`;
