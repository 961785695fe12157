//! `Effects`: what an act would change.

use proto::v1::effects_server::Effects;
use proto::v1::{ActEffect, GetEffectRequest};
use receipt::Leaf;
use tonic::{Request, Response};

use super::results::catch_up_unless_local;
use super::{Reply, Service};
use crate::ReadPriority;
use crate::figures::effect;
use crate::front::access::Access;
use crate::grpc::status;

#[tonic::async_trait]
impl Effects for Service {
    async fn get_effect(&self, request: Request<GetEffectRequest>) -> Reply<ActEffect> {
        let access = Access::from_grpc(&request)?;
        let effect_query =
            effect::EffectQuery::parse(request.get_ref()).map_err(|why| status::invalid(&why))?;
        // The effects of these acts need no figure. The authority and `tally outbox send` have no key that reads.
        if !matches!(
            effect_query.leaf,
            None | Some(Leaf::Amend(_) | Leaf::Enrol(_) | Leaf::Publish(_) | Leaf::Hold(_))
        ) {
            access.check_all_figures()?;
        }
        catch_up_unless_local(&self.core, false).await?;
        let mut effect = effect::read(&self.core, ReadPriority::Low, effect_query).await?;
        // The effect of a publish has the totals and leaders that the embargo still hides.
        if access.check_all_figures().is_err() {
            effect.totals.clear();
            effect.leads.clear();
            effect.summaries.clear();
        }
        Ok(Response::new(effect))
    }
}
