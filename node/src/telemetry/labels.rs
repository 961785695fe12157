//! The closed sets that metric labels take their values from. A precinct, a person or an address
//! is never a label: the state of a precinct belongs to the API.

/// A label value from a closed set, so that every series exists from the start at zero.
pub trait Label: Copy + 'static {
    const ALL: &'static [Self];
    /// The value as Prometheus sees it.
    fn as_str(self) -> &'static str;

    /// Every value as Prometheus sees it.
    fn names() -> Vec<&'static str> {
        Self::ALL.iter().map(|label| label.as_str()).collect()
    }
}

macro_rules! labels {
    ($($(#[$doc:meta])* $name:ident { $($(#[$variant_doc:meta])* $variant:ident = $text:literal,)+ })+) => {$(
        $(#[$doc])*
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub enum $name { $($(#[$variant_doc])* $variant,)+ }

        impl Label for $name {
            const ALL: &'static [Self] = &[$(Self::$variant,)+];
            fn as_str(self) -> &'static str {
                match self { $(Self::$variant => $text,)+ }
            }
        }
    )+};
}

labels! {
    /// How a person got or lost access to headquarters.
    DeskAccess {
        /// With a card and its PIN, or with a security key.
        SignedIn = "signed_in",
        /// A sign-in failed: a wrong PIN, or a card that is unknown, locked or out of use.
        Refused = "refused",
        /// A supervisor admitted a person without a card.
        Admitted = "admitted",
        /// A supervisor unlocked a card.
        Unlocked = "unlocked",
        /// A supervisor took a card out of use.
        Dismissed = "dismissed",
    }

    /// Why a photograph was not kept.
    ImageRefusal {
        /// The space that is left on the disk is reserved for reports.
        NoRoom = "no_room",
        /// Writing failed.
        Disk = "disk",
    }

    /// How a forwarded submission ended.
    ForwardResult {
        /// The leader answered with an outcome.
        Answered = "answered",
        /// The called node does not lead.
        NotLeader = "not_leader",
        /// No answer, or the connection failed.
        Failed = "failed",
    }

    /// One node's answer in a cosigning round.
    CosignResult {
        /// A signature line that verifies.
        Signed = "signed",
        /// It has not applied or flushed that much yet.
        NotYet = "not_yet",
        /// It has signed a larger size.
        SignedLarger = "behind",
        /// It computes another root.
        Mismatch = "mismatch",
        /// The tree it signed before is not a prefix of this one.
        Rewrite = "rewrite",
        /// Its clock is too far ahead of the others'.
        Clock = "clock",
        Stopped = "stopped",
        /// No answer within the round's deadline.
        Timeout = "timeout",
        /// A signature line that does not verify.
        Invalid = "invalid",
    }

    /// The callers that share one admission limit.
    Lane {
        /// Notes that name a key in force.
        Submit = "submit",
        /// People at headquarters with a session or a card, and chairs who ask them for something.
        Desk = "desk",
        /// All other notes and calls to headquarters, and those of sources whose signatures failed lately.
        Stranger = "stranger",
        /// Results, receipts, log reads.
        Read = "read",
    }

    /// Why a call was refused before any work was done.
    RejectReason {
        /// As many calls of this lane as the limit allows are in progress.
        InFlight = "in_flight",
        /// One source already has as many calls of this lane in progress as it may.
        Share = "share",
        /// Notes of strangers came faster than they are checked.
        Rate = "rate",
        /// The log is further ahead of the applied state than the limit allows.
        Backlog = "backlog",
        DiskFloor = "disk_floor",
        /// The node is shutting down.
        Draining = "draining",
    }

    /// Which listener a certificate belongs to.
    CertificateUse {
        Api = "api",
        /// Between nodes.
        Peers = "peers",
    }

    /// What a node checks about itself: the lines of `/readyz?verbose`.
    NodeCheck {
        /// The process is not shutting down.
        Running = "running",
        /// No administrator has drained it.
        TakingSubmissions = "taking_submissions",
        /// The disk works.
        Store = "store",
        /// It has an election.
        Initialized = "initialized",
        /// It has applied what the cluster has committed.
        CaughtUp = "caught_up",
        /// It votes.
        Member = "member",
        /// It signs the trees that it is asked to sign.
        Cosigning = "cosigning",
        /// Its clock agrees with the others'.
        Clock = "clock",
        /// The log's time is not ahead of the nodes' clocks.
        LogTime = "log_time",
        /// The other nodes reach it, at the address in its configuration.
        Address = "address",
        /// It exchanges large messages with the other nodes, in both directions.
        Links = "links",
        /// None of its certificates has expired.
        Certificates = "certificates",
        /// Entries of its log do not wait to be committed.
        Commits = "commits",
        /// Reports do not wait for their receipts.
        Receipts = "receipts",
        /// The freeze lets its build take part.
        Build = "build",
        /// Its log has not been recovered elsewhere.
        LogNotReplaced = "log",
        /// There is a leader that a majority follows.
        Leader = "leader",
        /// That leader confirms the data that this node shows.
        LinearizableRead = "linearizable_read",
    }
}
