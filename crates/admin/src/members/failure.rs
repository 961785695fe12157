//! What a user does after each error of a change of the cluster.

use cluster_client::{CliError, Exit};

use super::{EMPTY_MEMBER_ADVICE, Error};

impl From<Error> for CliError {
    fn from(error: Error) -> Self {
        let (exit, remedy) = exit_and_advice(&error);
        let failure = CliError::new(exit, "the cluster did not do this").caused_by(&error);
        if remedy.is_empty() {
            return failure;
        }
        failure.advise(remedy)
    }
}

fn exit_and_advice(error: &Error) -> (Exit, &str) {
    match error {
        Error::Refused(refused) => (Exit::Refused, &refused.advice),
        Error::NoLeader(_) | Error::NoAnswer { .. } | Error::NoNodeAnswers(_) => (
            Exit::NoAnswer,
            "start every node or open its port, as `tally status` says; you can run this command again",
        ),
        Error::NoSuchNode(_) => (
            Exit::Usage,
            "start the node if it is down, or open its port; its address must be in --at or TALLY_NODES",
        ),
        Error::NotInManifest(_) => (
            Exit::Usage,
            "give an id of the manifest, such as `n1`; `tally cluster status` shows them",
        ),
        Error::NodesDiffer(_) => (
            Exit::Usage,
            "give the addresses of exactly the nodes of the manifest",
        ),
        Error::EmptyDataDirectory(_) => (Exit::Refused, EMPTY_MEMBER_ADVICE),
        Error::WrongNode(_) => (
            Exit::Unhealthy,
            "give each node's address once; then check its machine before you send any order",
        ),
        Error::TimedOut { .. } | Error::NotActivated { .. } => (
            Exit::Unhealthy,
            "check `tally cluster status`, fix the problems, and run this command again",
        ),
        Error::NoSuccessor { .. } => (
            Exit::Usage,
            "give the folder with the signed versions; without one the authority must sign \
             (`tally election successors`, `sign`)",
        ),
        Error::EmptyAnswer => (Exit::Failed, "run the same version of `tally` as the nodes"),
        Error::Sign(_) => (Exit::Usage, "give another --key, or shorten the addresses"),
        Error::SeveralBuilds(_) => (
            Exit::Unhealthy,
            "restart the others on the new build first; see `tally cluster status`",
        ),
        Error::InvalidBuildName(_) => (
            Exit::Failed,
            "build the nodes with a TALLY_BUILD of letters, digits and . _ - + ~",
        ),
        Error::Command { .. } => (
            Exit::Failed,
            "fix the command and run this again; no other node was changed, and this one takes part again",
        ),
    }
}
