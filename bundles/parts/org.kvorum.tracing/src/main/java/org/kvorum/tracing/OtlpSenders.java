// SPDX-License-Identifier: Apache-2.0
package org.kvorum.tracing;

import io.opentelemetry.common.ComponentLoader;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.common.export.GrpcResponse;
import io.opentelemetry.sdk.common.export.GrpcSender;
import io.opentelemetry.sdk.common.export.GrpcSenderConfig;
import io.opentelemetry.sdk.common.export.GrpcSenderProvider;
import io.opentelemetry.sdk.common.export.GrpcStatusCode;
import io.opentelemetry.sdk.common.export.MessageWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.MethodAccess;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.dns.NameServer;
import org.kvorum.client.net.Balancer;
import org.kvorum.client.net.ConnectionOptions;
import org.kvorum.client.net.Dialer;
import org.kvorum.client.net.MemberConnector;
import org.kvorum.client.rpc.CallOptions;
import org.kvorum.client.rpc.Credentials;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.RpcClient;
import org.kvorum.client.rpc.Scheduler;
import org.kvorum.tls.TlsFiles;

/** Sends what OpenTelemetry's exporter has encoded, with Kvorum's client. The exporter's own URL is not used. */
record OtlpSenders(CollectorAddress collector) implements GrpcSenderProvider, ComponentLoader {
    @Override
    public <T> Iterable<T> load(Class<T> type) {
        return type.isInstance(this) ? List.of(type.cast(this)) : List.of();
    }

    @Override
    public GrpcSender createSender(GrpcSenderConfig config) {
        var options = new ConnectionOptions(
                ConnectionOptions.tls(TlsFiles.NONE, "", false),
                false,
                config.getConnectTimeout(),
                Duration.ZERO,
                Duration.ZERO,
                false,
                (int) Math.min(config.getMaxResponseBodySize(), Integer.MAX_VALUE));
        var scheduler = Scheduler.system();
        try {
            MemberConnector connector = new Dialer(options, scheduler);
            if (!collector.nameServer().isEmpty()) {
                connector = new NameServerConnector(connector, NameServer.at(collector.nameServer()));
            }
            var balancer = new Balancer(List.of(collector.endpoint()), connector, Balancer.Policy.PICK_FIRST);
            return new Sender(new RpcClient(balancer, Credentials.NONE, scheduler), balancer, config);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private record Sender(RpcClient rpc, Balancer balancer, GrpcSenderConfig config) implements GrpcSender {
        @Override
        public void send(MessageWriter message, Consumer<GrpcResponse> answered, Consumer<Throwable> failed) {
            var request = new ByteArrayOutputStream(message.getContentLength());
            try {
                message.writeMessage(request);
            } catch (IOException e) {
                failed.accept(e);
                return;
            }
            // OTLP asks clients to retry an export while the collector is unavailable.
            var method = new ApiMethod(config.getFullMethodName(), false, MethodAccess.EVERYBODY);
            var _ = rpc.call(method, Bytes.wrap(request.toByteArray()), CallOptions.within(config.getTimeout()))
                    .handle((response, failure) -> failure == null
                            ? new Response(GrpcStatusCode.OK, "", response)
                            : Response.of(Errors.of(failure)))
                    .thenAccept(answered);
        }

        @Override
        public CompletableResultCode shutdown() {
            balancer.close();
            rpc.scheduler().close();
            return CompletableResultCode.ofSuccess();
        }
    }

    private record Response(GrpcStatusCode code, String text, Bytes message) implements GrpcResponse {
        static Response of(KvorumException error) {
            return new Response(GrpcStatusCode.fromValue(error.status().number()), error.getMessage(), Bytes.EMPTY);
        }

        @Override
        public GrpcStatusCode getStatusCode() {
            return code;
        }

        @Override
        public String getStatusDescription() {
            return text;
        }

        @Override
        public byte[] getResponseMessage() {
            return message.toByteArray();
        }
    }
}
