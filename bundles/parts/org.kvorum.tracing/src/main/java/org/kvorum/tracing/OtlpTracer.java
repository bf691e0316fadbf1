// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tracing;

import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanId;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceId;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.exporter.otlp.trace.OtlpGrpcSpanExporter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.telemetry.Tracer;
import org.kvorum.bytes.Bytes;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.slf4j.LoggerFactory;

/** Sends spans to a collector by OTLP over gRPC. */
final class OtlpTracer implements Tracer, AutoCloseable {
    private static final double MILLION = 1e6;
    private static final long END_SECONDS = 1;
    private static final int TRACE_ID_BYTES = 16;
    private static final int SPAN_ID_BYTES = 8;

    private final SdkTracerProvider provider;
    private final io.opentelemetry.api.trace.Tracer tracer;

    private OtlpTracer(SdkTracerProvider provider) {
        this.provider = provider;
        this.tracer = provider.get("org.kvorum");
    }

    /**
     * Creates a tracer. A collector that is not reachable is not an error: the spans are lost then, and the log says
     * so.
     */
    static OtlpTracer open(MemberSettings settings, CollectorAddress collector) {
        var address = settings.get(Setting.DISTRIBUTED_TRACING_ADDRESS);
        var instance = settings.get(Setting.DISTRIBUTED_TRACING_INSTANCE_ID);
        var resource = Resource.create(Attributes.of(
                AttributeKey.stringKey("service.name"),
                settings.get(Setting.DISTRIBUTED_TRACING_SERVICE_NAME),
                AttributeKey.stringKey("service.instance.id"),
                instance.isEmpty() ? settings.get(Setting.NAME) : instance,
                AttributeKey.stringKey("service.version"),
                KvorumMember.ETCD_VERSION));
        long rate = settings.get(Setting.DISTRIBUTED_TRACING_SAMPLING_RATE);
        var exporter = OtlpGrpcSpanExporter.builder()
                .setComponentLoader(new OtlpSenders(collector))
                .build();
        LoggerFactory.getLogger(OtlpTracer.class)
                .atInfo()
                .addKeyValue("address", address)
                .addKeyValue("sampling-rate", rate)
                .log("distributed tracing enabled");
        return new OtlpTracer(SdkTracerProvider.builder()
                .setResource(resource)
                .setSampler(Sampler.parentBased(Sampler.traceIdRatioBased(Math.min(1, rate / MILLION))))
                .addSpanProcessor(BatchSpanProcessor.builder(exporter).build())
                .build());
    }

    @Override
    public Tracer.@Nullable Span request(String method, String parent) {
        var span = tracer.spanBuilder(method)
                .setParent(W3CTraceContextPropagator.getInstance().extract(Context.root(), parent, Header.TRACE_PARENT))
                .setSpanKind(SpanKind.SERVER)
                .startSpan();
        return span.getSpanContext().isSampled() ? new Recorded(span) : null;
    }

    @Override
    public Tracer.Span below(Bytes parent, String name) {
        int flags = TRACE_ID_BYTES + SPAN_ID_BYTES;
        var context = SpanContext.createFromRemoteParent(
                TraceId.fromBytes(parent.slice(0, TRACE_ID_BYTES).toByteArray()),
                SpanId.fromBytes(parent.slice(TRACE_ID_BYTES, flags).toByteArray()),
                TraceFlags.fromByte(parent.at(flags)),
                TraceState.getDefault());
        return new Recorded(tracer.spanBuilder(name)
                .setParent(Context.root().with(io.opentelemetry.api.trace.Span.wrap(context)))
                .startSpan());
    }

    /** Sends the last spans, for at most a second. */
    @Override
    public void close() {
        provider.shutdown().join(END_SECONDS, TimeUnit.SECONDS);
    }

    private record Recorded(io.opentelemetry.api.trace.Span span) implements Tracer.Span {
        @Override
        public Bytes context() {
            var context = span.getSpanContext();
            return Bytes.wrap(context.getTraceIdBytes())
                    .concat(Bytes.wrap(context.getSpanIdBytes()))
                    .concat(Bytes.of(context.getTraceFlags().asByte()));
        }

        @Override
        public void end(String error) {
            if (!error.isEmpty()) {
                span.setStatus(StatusCode.ERROR, error);
            }
            span.end();
        }
    }

    /** Presents the one header of a request. */
    private enum Header implements TextMapGetter<String> {
        TRACE_PARENT;

        @Override
        public @Nullable String get(@Nullable String value, String name) {
            return name.equals("traceparent") ? value : null;
        }
    }
}
