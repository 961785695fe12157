//! Records the path of a call through the nodes, as spans for an OpenTelemetry collector.
//!
//! ```text
//! call ─┬─ examine
//!       ├─ propose, or forward ── (at the leader) forwarded
//!       └─ receipt
//! ```

use std::collections::HashMap;

use opentelemetry::KeyValue;
use opentelemetry::propagation::TextMapPropagator as _;
use opentelemetry::trace::TracerProvider as _;
use opentelemetry_otlp::{ExporterBuildError, SpanExporter, WithExportConfig as _};
use opentelemetry_sdk::Resource;
use opentelemetry_sdk::propagation::TraceContextPropagator;
use opentelemetry_sdk::trace::SdkTracerProvider;
use tracing::{Level, Span};
use tracing_opentelemetry::OpenTelemetrySpanExt as _;
use tracing_subscriber::filter::Targets;
use tracing_subscriber::{Layer, Registry};

/// The target of these spans. They have the level `trace`, so that log lines show them only on request.
pub const TARGET: &str = "way";

/// The header that names the trace between two nodes (W3C Trace Context).
pub const TRACE_HEADER: &str = "traceparent";

/// The connection to a collector, which receives every call until [`Traces::end`].
#[derive(Debug)]
pub struct Traces(SdkTracerProvider);

impl Traces {
    /// Sends what this node does to the collector at `endpoint`, such as `http://127.0.0.1:4317`. The runtime on which
    /// this is called does the sending.
    pub fn start(
        endpoint: &str,
        node: &str,
        version: &'static str,
    ) -> Result<Self, ExporterBuildError> {
        let exporter = SpanExporter::builder()
            .with_tonic()
            .with_endpoint(endpoint)
            .build()?;
        let resource = Resource::builder_empty()
            .with_service_name("tally-node")
            .with_attribute(KeyValue::new("service.instance.id", node.to_owned()))
            .with_attribute(KeyValue::new("service.version", version));
        let provider = SdkTracerProvider::builder()
            .with_resource(resource.build())
            .with_batch_exporter(exporter);
        Ok(Self(provider.build()))
    }

    pub(crate) fn layer(&self) -> Box<dyn Layer<Registry> + Send + Sync> {
        tracing_opentelemetry::layer()
            .with_tracer(self.0.tracer("tally-node"))
            .with_location(false)
            .with_threads(false)
            .with_filter(Targets::new().with_target(TARGET, Level::TRACE))
            .boxed()
    }

    /// Sends the remaining spans. If the collector does not respond, this does not wait for long.
    pub fn end(self) {
        if let Err(error) = self.0.shutdown() {
            tracing::debug!(%error, "the last traces were lost");
        }
    }
}

/// The header value for the next node, so that its spans belong to the trace of this one.
pub fn current_parent() -> Option<String> {
    let span = Span::current();
    if span.is_disabled() {
        return None;
    }
    let mut headers = HashMap::new();
    TraceContextPropagator::new().inject_context(&span.context(), &mut headers);
    headers.remove(TRACE_HEADER)
}

/// Makes a span part of the trace that another node has named.
pub fn set_parent(span: &Span, parent: &str) {
    if !span.is_disabled() {
        let headers = HashMap::from([(TRACE_HEADER.to_owned(), parent.to_owned())]);
        let context = TraceContextPropagator::new().extract(&headers);
        // This fails without a collector, and then there is no trace to continue.
        let _result = span.set_parent(context);
    }
}
