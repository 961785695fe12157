//! How a route is described. `openapi.rs` writes the descriptions into the file that `/v1/openapi.json` serves.

use crate::front::policy::CallPolicy;
use crate::front::response::JSON;
use crate::http::routes;

pub(super) const TEXT: &str = "text/plain";

#[derive(Debug, Clone)]
pub(super) struct Description {
    pub(super) path: &'static str,
    pub(super) policy: CallPolicy,
    pub(super) method: &'static str,
    pub(super) summary: &'static str,
    pub(super) query: Vec<Parameter>,
    /// The forms of the request's body, by media type.
    pub(super) request_bodies: Vec<(&'static str, Schema)>,
    /// The forms of the response, by status and media type. Every other response is a sentence.
    pub(super) responses: Vec<(u16, &'static str, Schema)>,
    /// The ways to call it: names of security schemes, or `None` for a call without one.
    pub(super) security: &'static [Option<&'static str>],
}

#[derive(Debug, Clone, Copy)]
pub(super) struct Parameter {
    pub(super) name: &'static str,
    pub(super) schema: Schema,
    pub(super) description: &'static str,
    pub(super) is_required: bool,
}

/// The form of a body or a parameter.
#[derive(Debug, Clone, Copy)]
pub(super) enum Schema {
    Text,
    Bytes,
    Flag,
    Number,
    /// Text that matches a regular expression.
    Pattern(&'static str),
    Enum(&'static [&'static str]),
    /// JSON whose format has a specification of its own.
    OpaqueJson,
    /// JSON that matches a schema of the document.
    Named(&'static str),
    List(&'static str),
    AnyOf(&'static [&'static str]),
}

impl Description {
    /// Begins the description of the route with this path.
    pub(super) fn of(path: &'static str) -> Self {
        let route = routes::for_programs().find(|route| route.path == path);
        let route = route.unwrap_or_else(|| panic!("no route has the path `{path}`"));
        Self {
            path,
            policy: route.policy,
            method: route.method,
            summary: "",
            query: Vec::new(),
            request_bodies: Vec::new(),
            responses: Vec::new(),
            security: &[],
        }
    }

    pub(super) fn summary(self, summary: &'static str) -> Self {
        Self { summary, ..self }
    }

    pub(super) fn security(self, security: &'static [Option<&'static str>]) -> Self {
        Self { security, ..self }
    }

    pub(super) fn query(
        mut self,
        name: &'static str,
        schema: Schema,
        description: &'static str,
    ) -> Self {
        self.query.push(Parameter {
            name,
            schema,
            description,
            is_required: false,
        });
        self
    }

    /// Adds the parameter that `ContestOrFirst` reads.
    pub(super) fn contest_query(self) -> Self {
        let description = "The id of a contest, if the election has several; by default the first";
        self.query("contest", Schema::Text, description)
    }

    pub(super) fn require_last_param(mut self) -> Self {
        if let Some(last) = self.query.last_mut() {
            last.is_required = true;
        }
        self
    }

    pub(super) fn accepts(mut self, media: &'static str, schema: Schema) -> Self {
        self.request_bodies.push((media, schema));
        self
    }

    /// Adds a form of the response for each of these statuses.
    pub(super) fn returns(mut self, statuses: &[u16], media: &'static str, schema: Schema) -> Self {
        let responses = statuses.iter().map(|status| (*status, media, schema));
        self.responses.extend(responses);
        self
    }

    pub(super) fn returns_json(self, name: &'static str) -> Self {
        self.returns(&[200], JSON, Schema::Named(name))
    }

    pub(super) fn returns_list(self, name: &'static str) -> Self {
        self.returns(&[200], JSON, Schema::List(name))
    }

    pub(super) fn returns_text(self) -> Self {
        self.returns(&[200], TEXT, Schema::Text)
    }

    pub(super) fn returns_bytes(self, media: &[&'static str]) -> Self {
        let add = |route: Self, media: &&'static str| route.returns(&[200], media, Schema::Bytes);
        media.iter().fold(self, add)
    }
}
