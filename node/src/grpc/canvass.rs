//! `Canvass`: the state of every unit's paper, computed once for all callers.

use std::sync::Arc;
use std::time::Duration;

use proto::v1::canvass_server::Canvass;
use proto::v1::{CanvassDocument, GetCanvassRequest};
use results::Visibility;
use tonic::{Request, Response};

use super::results::catch_up_unless_local;
use super::{Reply, Service};

#[tonic::async_trait]
impl Canvass for Service {
    async fn get_canvass(&self, request: Request<GetCanvassRequest>) -> Reply<CanvassDocument> {
        let GetCanvassRequest { local, unreleased } = request.into_inner();
        catch_up_unless_local(&self.core, local).await?;
        let visibility = if unreleased {
            Visibility::Everything
        } else {
            Visibility::Released
        };
        let compute = self.core.read_low_priority(move |core, view| {
            let result = core.api.result.read(view, visibility)?;
            let canvass = result.map(|it| results::canvass::Canvass::read(view, &it));
            let json = serde_json::to_vec(&canvass.transpose()?)
                .unwrap_or_default()
                .into();
            Ok((view.tree_size()?.get(), CanvassDocument { json }))
        });
        let size = self.core.applied_size().get();
        let newest = self.canvass.get(visibility, size, Duration::ZERO, compute);
        Ok(Response::new(Arc::unwrap_or_clone(newest.await?)))
    }
}
