//! `Trace`: one unit with all records behind its figures.

use caucus::UnitId;
use proto::v1::trace_server::Trace;
use proto::v1::{GetUnitRequest, UnitTrace};
use tonic::{Request, Response, Status};

use super::results::catch_up_unless_local;
use super::{Reply, Service};
use crate::figures::{contest, trace};
use crate::front::access::Access;
use crate::grpc::status;

#[tonic::async_trait]
impl Trace for Service {
    async fn get_unit(&self, request: Request<GetUnitRequest>) -> Reply<UnitTrace> {
        let access = Access::from_grpc(&request)?;
        let request = request.into_inner();
        let id = UnitId::parse(&request.unit).map_err(|_| {
            status::invalid("a precinct's id has letters, digits, `.`, `_` and `-`")
        })?;
        catch_up_unless_local(&self.core, request.local).await?;
        let contest = contest::choose_if_named(&self.core, &request.contest)?;
        let read_access = access.read_access().clone();
        let trace = trace::read(&self.core, id.clone(), contest, read_access).await?;
        access.check_unit(&self.core, &id)?;
        let mut trace = trace.ok_or_else(|| match contest {
            None => Status::not_found(proto::NO_SUCH_UNIT),
            Some(id) => Status::not_found(format!("the contest `{id}` has no such precinct")),
        })?;
        trace.linearizable = !request.local;
        Ok(Response::new(trace))
    }
}
