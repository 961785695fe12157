//! The commands of each night, as lines of a shell. `scene.rs` and the tests set their variables.

use self::Step::{AsksNothing, ChangesCluster, LongRunning, Prepares, Repeatable, ReusesAnswers};

/// A command and its arguments, by the way in which all its runs come to meet the same nodes.
#[derive(Clone, Copy)]
pub(super) enum Step {
    /// It changes nothing that its next run shows. Acts are dry runs.
    Repeatable(&'static str, &'static str),
    /// The same for a command that runs until it is stopped. It is stopped after its first line of JSON.
    LongRunning(&'static str, &'static str),
    /// It changes the cluster. Only its first run reaches the nodes, and the others get the answers of that run. A
    /// receipt fits only one note, so the command must not sign a new one.
    ChangesCluster(&'static str, &'static str),
    /// It gets the answers that the nodes gave to the step before.
    ReusesAnswers(&'static str, &'static str),
    /// It has the flag `--nodes`, but sends no request.
    AsksNothing(&'static str, &'static str),
    /// A whole line that runs once, with sound nodes. Each later run gets a copy of the files that it writes.
    Prepares(&'static str),
}

impl Step {
    pub(super) const fn command(self) -> Option<&'static str> {
        match self {
            Repeatable(name, _)
            | LongRunning(name, _)
            | ChangesCluster(name, _)
            | ReusesAnswers(name, _)
            | AsksNothing(name, _) => Some(name),
            Prepares(_) => None,
        }
    }
}

pub(super) const ALL: [&[Step]; 15] = [
    READERS,
    KEY_READERS,
    ACTS,
    OPEN_NIGHT,
    HEADQUARTERS,
    SERVICES,
    DRILL,
    START,
    RESTART,
    ORDERS,
    MEMBERS,
    OLD_NODES,
    NEW_NODES,
    IMPORT,
    FINAL_RECEIPT,
];

pub(super) const CERTIFICATION: &[Step] = &[
    Prepares("tally publish --all --reason open $PUBLISHERS --yes"),
    Prepares("tally close --reason done $PUBLISHERS --yes"),
    Prepares("tally certify $PUBLISHERS --yes"),
];

/// These and the acts need only a certified night, so the quick test can draw any of them.
pub(super) const READERS: &[Step] = &[
    Repeatable("backup save", "--out backup.tar"),
    Repeatable("canvass", ""),
    Repeatable("cluster cosigning", ""),
    Repeatable("cluster status", ""),
    Repeatable("compare", "counts.csv --template"),
    Repeatable("debug bundle", "--out debug.tar"),
    Repeatable("doctor", ""),
    Repeatable("election bundle", "bundle"),
    Repeatable("election sheets", "--out sheets.pdf"),
    Repeatable("election show", ""),
    Repeatable("export", "--format csv --out results.csv"),
    Repeatable("feed", ""),
    Repeatable("log archive", "archive"),
    Repeatable("log monitor", "watched --once"),
    Repeatable("log verify", ""),
    Repeatable("outlook", ""),
    AsksNothing("pages export", "pages"),
    Repeatable("receipt current", "first.receipt"),
    Repeatable("receipt fetch", "1 --out fetched.receipt"),
    Repeatable("results", ""),
    Repeatable("sheet", "$UNIT"),
    Repeatable("statement", "--out statement.pdf"),
    Repeatable("status", ""),
    Repeatable("trace", "$UNIT"),
    Repeatable("watch", "--changes 1"),
];

/// With a key, these also ask whether an embargo lasts.
pub(super) const KEY_READERS: &[Step] = &[
    Repeatable("backup save", "--out backup.tar"),
    Repeatable("export", "--format csv --out results.csv"),
    Repeatable("export", "--format csv --out results.csv --local"),
    Repeatable("log archive", "archive"),
    Repeatable("log monitor", "watched --once"),
    Repeatable("trace", "$UNIT --save trace"),
    Repeatable("trace", "$UNIT --save trace --local"),
];

pub(super) const RELEASE: &[Step] = &[Prepares(
    "tally publish --all --reason open $PUBLISHERS --yes",
)];

/// For the quick test. Its election has no embargo, and therefore no readers.
pub(super) const ARCHIVE_WITH_KEY: Step = Repeatable(
    "log archive",
    "archive --read-key $ELECTION/keys/publisher/publisher-1.key",
);

pub(super) const ACTS: &[Step] = &[
    Repeatable("attest", "$SHEET --channel paper $OPERATOR --dry-run"),
    Repeatable("certify", "$PUBLISHERS --dry-run"),
    Repeatable("close", "--reason done $PUBLISHERS --dry-run"),
    Repeatable("correct", "$SHEET $CHAIR --dry-run"),
    Repeatable(
        "dispute",
        "$UNIT --cell \"$CELL\" --reason paper $OBSERVER --dry-run",
    ),
    Repeatable("hold", "--all --reason fault $PUBLISHERS --dry-run"),
    Repeatable("publish", "--all --reason checked $PUBLISHERS --dry-run"),
    Repeatable(
        "recanvass",
        "$SHEET --adopt --reason paper $REVIEWERS --dry-run",
    ),
    Repeatable("recount", "$SHEET --reason paper $REVIEWERS --dry-run"),
    Repeatable("recover refill", "--receipts first.receipt --out again"),
    Repeatable(
        "review",
        "$UNIT --hold --of first.receipt --reason check $REVIEWERS --dry-run",
    ),
    Repeatable(
        "revoke",
        "--verifier chair.pub --reason lost $REGISTRARS --dry-run",
    ),
    Repeatable(
        "roster close",
        "$UNIT --reason flooded $REGISTRARS --dry-run",
    ),
    Repeatable("submit", "$SHEET $CHAIR --dry-run"),
    Repeatable("void", "$UNIT --reason mistaken $REGISTRARS --dry-run"),
];

/// One precinct has reported, so the dispute becomes leaf 2.
pub(super) const OPEN_NIGHT: &[Step] = &[
    Prepares("tally dispute $UNIT --cell \"$CELL\" --reason paper $OBSERVER --yes"),
    Repeatable("answer", "2 --upheld no --reason paper $REVIEWER --dry-run"),
    Repeatable(
        "election amend",
        "--title Poll --reason misspelt $AUTHORITIES --dry-run",
    ),
    Prepares(
        "tally key new --election rehearsal-2028 --person maria --out maria.key --plain > maria.pub",
    ),
    Repeatable(
        "enrol",
        "--role publisher --verifier maria.pub --reason ill $REGISTRARS --dry-run",
    ),
    Repeatable(
        "key replace",
        "--unit $UNIT --out new.key --plain --reason lost $REGISTRARS --dry-run",
    ),
    Repeatable(
        "roster add",
        "new --name New --county $COUNTY --delegates 1 --reason split $REGISTRARS --dry-run",
    ),
    Repeatable(
        "roster merge",
        "$TWO_PRECINCTS --delegates 9 --reason together $REGISTRARS --dry-run",
    ),
    Repeatable(
        "roster withdraw",
        "$CANDIDATE --reason announced $REGISTRARS --dry-run",
    ),
    Prepares("tally publish --all --reason open $PUBLISHER --sign-only all.note --yes"),
    Repeatable(
        "sign",
        "all.note --key $ELECTION/keys/publisher/publisher-2.key --dry-run",
    ),
    // Every act is sent in this way. The text is in the file, so each run signs the same note.
    ChangesCluster(
        "sign",
        "all.note --key $ELECTION/keys/publisher/publisher-2.key --yes",
    ),
    // A report that is in the outbox is sent again unchanged.
    Prepares(
        "unset TALLY_NODES; tally submit $THIRD_SHEET $THIRD_CHAIR --outbox unsent --yes || [ $? = 3 ]",
    ),
    ChangesCluster("submit", "$THIRD_SHEET $THIRD_CHAIR --outbox unsent --yes"),
    Prepares(WAITING_NOTES),
    ChangesCluster("outbox send", "--outbox waiting --yes"),
    AsksNothing("election new", "--development night --units 2"),
    Prepares("mkdir -p root/etc/tally"),
    AsksNothing("node service", "backup --root root"),
];

/// Signs a report and an act without a network.
const WAITING_NOTES: &str = r"
    unset TALLY_NODES
    tally submit $NEXT_SHEET $NEXT_CHAIR --outbox waiting --yes || [ $? = 3 ]
    tally enrol --role publisher --verifier maria.pub --reason ill $REGISTRARS --outbox waiting --yes || [ $? = 3 ]";

pub(super) const HEADQUARTERS: &[Step] = &[
    Repeatable("headquarters admit", "$REGISTRARS --dry-run"),
    Prepares("printf 'Id,Chair,Phone\\n%s,Ana Ruiz,515-555-0100\\n' $UNIT > chairs.csv"),
    ChangesCluster(
        "headquarters chairs",
        "chairs.csv --column id=Id --column chair=Chair --column phone=Phone $REGISTRAR --yes",
    ),
    Prepares("echo secret > password && chmod 600 password mailbox.card"),
    ChangesCluster(
        "headquarters mailbox",
        "--once $MAILBOX --password-file password --card-file mailbox.card",
    ),
    Prepares("mkdir images && mv lost.jpg images/$(sha256sum lost.jpg | cut -c 1-64)"),
    ChangesCluster(
        "headquarters restore",
        "--lists cards.lists --lost none --images images --card-file mailbox.card",
    ),
    Prepares("printf 'name,role\\nBo Best,reviewer\\n' > staff.csv"),
    ChangesCluster("headquarters cards", "staff.csv --out staff.pdf $REGISTRAR"),
    Prepares("tally submit $SHEET $CHAIR --photo photo.png --yes"),
    ChangesCluster(
        "scan",
        "$UNIT --of photo.png --copy covered.png $PUBLISHERS --yes",
    ),
    // Desks may show a state that is half a second old.
    Prepares("tally close --reason done $PUBLISHERS --yes && sleep 1"),
    ChangesCluster("headquarters forget", "--wait 60 $REGISTRARS --yes"),
];

pub(super) const SERVICES: &[Step] = &[
    Repeatable("canary", "--key $ELECTION/chairs/canary.key --reports 1"),
    LongRunning("backup keep", "--to backups --json"),
    Repeatable("top", "--looks 1"),
];

pub(super) const DRILL: &[Step] = &[
    Prepares("tally publish --all --reason open $PUBLISHERS --yes"),
    Repeatable(
        "drill plan",
        "--chairs $ELECTION/chairs --seed 1 --faults 0 --calls 0 --photographs 0",
    ),
    Prepares(
        "tally drill plan --chairs $ELECTION/chairs --seed 1 --faults 0 --calls 0 --photographs 0 --no-outage",
    ),
    Prepares("tally drill run drill --at-once"),
    Repeatable("drill score", "drill"),
    // A drill whose journal has only its start sends its saved notes again. Its lines of progress depend on the time.
    Prepares("sed -i '2,$d' drill/journal.jsonl"),
    Repeatable("drill run", "drill --at-once --quiet"),
];

pub(super) const START: &[Step] = &[ChangesCluster("cluster init", "$ADMIN")];

/// The test restarts the node when the file appears.
pub(super) const RESTART: &[Step] = &[ChangesCluster(
    "cluster restart",
    "--only $FOLLOWER --with 'touch ../drained' --patience 60 $ADMIN",
)];

pub(super) const ORDERS: &[Step] = &[
    ChangesCluster("cluster freeze", "$ADMIN"),
    ChangesCluster("cluster upgrade", "--to other-build $ADMIN"),
    ChangesCluster("cluster unfreeze", "$ADMIN"),
    ChangesCluster("cluster drain", "$FOLLOWER $ADMIN"),
    ChangesCluster("cluster resume", "$FOLLOWER $ADMIN"),
    // Only a node with a damaged state obeys this order, and it then answers as it does to `resume`.
    ReusesAnswers("cluster resume-cosigning", "$FOLLOWER $ADMIN"),
    ChangesCluster("cluster transfer", "$FOLLOWER $ADMIN"),
];

/// The second version names the spare n4, and the third gives it the follower's place.
pub(super) const MEMBERS: &[Step] = &[
    ChangesCluster("cluster succeed", "second"),
    ChangesCluster("cluster add", "n4 $ADMIN"),
    Repeatable(
        "activate",
        "successors/third/manifest.note --reason lost $ADMINS --dry-run",
    ),
    // Otherwise each run of `replace` would sign a new activation.
    Prepares("tally activate successors/third/manifest.note --reason lost $ADMINS --yes"),
    ChangesCluster(
        "cluster replace",
        "$FOLLOWER --by n4 --successors successors --reason lost $ADMINS",
    ),
    // The leader follows the manifest by itself within a second, so these find their work done.
    ChangesCluster("cluster promote", "n4 $ADMIN"),
    ChangesCluster("cluster remove", "$FOLLOWER $ADMIN"),
];

pub(super) const OLD_NODES: &[Step] = &[ChangesCluster("recover retire", "--bundle $BUNDLE")];

pub(super) const NEW_NODES: &[Step] = &[
    ChangesCluster(
        "recover start",
        "--from $COPY --bundle $BUNDLE --receipts ../early.receipt --out again $ADMIN",
    ),
    ChangesCluster(
        "recover refill",
        "--bundle $BUNDLE --receipts ../late.receipt --out again",
    ),
];

pub(super) const IMPORT: &[Step] = &[ChangesCluster("import", "$RELEASES --election $ELECTION")];

pub(super) const FINAL_RECEIPT: &[Step] = &[
    Prepares("cp ../first.receipt ."),
    Repeatable("receipt upgrade", "first.receipt"),
];
