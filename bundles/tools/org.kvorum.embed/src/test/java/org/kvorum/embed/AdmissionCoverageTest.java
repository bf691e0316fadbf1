// SPDX-License-Identifier: Apache-2.0
package org.kvorum.embed;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Empty;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.MethodAccess;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.AuthCommand;
import org.kvorum.command.LeaseGrantRequest;
import org.kvorum.command.PutRequest;
import org.kvorum.proto.etcdserverpb.RpcProto;
import org.kvorum.proto.v3electionpb.V3ElectionProto;
import org.kvorum.proto.v3lockpb.V3LockProto;

/**
 * Calls every method of a real member by every route, and shows that permissions, limits and the audit log apply to it.
 */
@Tag("full")
final class AdmissionCoverageTest {
    private static final String KEY = "\"aw==\"";
    private static final String LEADER = "{\"leader\":{\"key\":" + KEY + ",\"lease\":1}}";
    private static final String NAME = "{\"name\":" + KEY + ",\"lease\":1}";

    /** The requests that are not valid without fields. */
    private static final Map<ApiMethod, String> REQUESTS = Map.ofEntries(
            Map.entry(ApiMethod.TXN, "{\"failure\":[{\"request_put\":{\"key\":" + KEY + "}}]}"),
            Map.entry(ApiMethod.WATCH, "{\"create_request\":{\"key\":" + KEY + "}}"),
            Map.entry(ApiMethod.MEMBER_ADD, "{\"peerURLs\":[\"http://127.0.0.1:1\"],\"isLearner\":true}"),
            Map.entry(ApiMethod.MEMBER_UPDATE, "{\"peerURLs\":[\"http://127.0.0.1:1\"]}"),
            Map.entry(ApiMethod.ALARM, "{\"action\":\"DEACTIVATE\"}"),
            Map.entry(ApiMethod.USER_ADD, "{\"name\":\"new\"}"),
            Map.entry(ApiMethod.OBSERVE, NAME),
            Map.entry(ApiMethod.USER_GET, "{\"name\":\"other\"}"),
            Map.entry(ApiMethod.AUTHENTICATE, "{\"name\":\"root\",\"password\":\"root\"}"),
            Map.entry(ApiMethod.LOCK, NAME),
            Map.entry(ApiMethod.CAMPAIGN, NAME),
            Map.entry(ApiMethod.PROCLAIM, LEADER),
            Map.entry(ApiMethod.RESIGN, LEADER));

    private static final List<String> DENIALS =
            List.of(ErrorCode.USER_EMPTY.text(), ErrorCode.PERMISSION_DENIED.text());

    private static final Map<String, Descriptors.MethodDescriptor> DESCRIPTORS = Stream.of(
                    RpcProto.getDescriptor(), V3LockProto.getDescriptor(), V3ElectionProto.getDescriptor())
            .flatMap(file -> file.getServices().stream())
            .flatMap(service -> service.getMethods().stream())
            .collect(Collectors.toMap(
                    method -> method.getService().getFullName() + "/" + method.getName(), method -> method));

    @TempDir
    private Path directory;

    @SuppressWarnings("NullAway.Init")
    private KvorumServer server;

    @SuppressWarnings("NullAway.Init")
    private ManagedChannel channel;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** A way into the member. */
    enum Way {
        GRPC,
        GATEWAY,
        WEB_SOCKET
    }

    /** Root and Slow may do everything, but Slow has used up its limit. Eve may do nothing. */
    private void start(String... flags) throws Exception {
        var limits = Files.writeString(directory.resolve("limits"), """
                {"limits": [{"users": ["slow"], "bytesPerSecond": 1, "requestsPerSecond": 1}, {"prefixes": ["/full/"], "storedBytes": 1}]}""");
        var config = KvorumConfig.in(directory.resolve("data"))
                .flag("bcrypt-cost", "4")
                .flag("limits-file", limits.toString())
                .flag("audit-log", directory.resolve("audit").toString())
                .flag("audit-policy", "all");
        for (var flag : flags) {
            config = config.flag(flag, "true");
        }
        server = KvorumServer.start(config);
        channel = Grpc.newChannelBuilder(server.clientEndpoint().getAuthority(), InsecureChannelCredentials.create())
                .build();
        var member = server.member();
        for (var user : List.of("root", "slow", "eve")) {
            member.users()
                    .proposeWithPassword(user, hash -> new AuthCommand.UserAdd(user, false, hash), Caller.process())
                    .get();
        }
        for (var command : List.of(
                new LeaseGrantRequest(3600, 1),
                // The lease holds the lock and leads the election.
                new PutRequest(Bytes.utf8("k/1"), Bytes.EMPTY, 1, false, false, false),
                new AuthCommand.UserGrantRole("root", "root"),
                new AuthCommand.UserGrantRole("slow", "root"),
                new AuthCommand.Enable())) {
            member.propose(command, Caller.process()).get();
        }
        var large =
                new PutRequest(Bytes.utf8("/customer/acme/a"), Bytes.wrap(new byte[100_000]), 0, false, false, false);
        member.propose(large, member.users().auth().identify(token("slow"), "")).get();
    }

    private String token(String user) throws Exception {
        return user.isEmpty()
                ? ""
                : server.member()
                        .users()
                        .authenticate(user, user, Caller.process())
                        .get();
    }

    @AfterEach
    void stop() {
        if (server != null) {
            channel.shutdownNow();
            server.close();
        }
    }

    @Test
    void theTableHasEveryMethodOfEtcd() {
        assertThat(ApiMethod.all().stream().map(ApiMethod::path)).containsAll(DESCRIPTORS.keySet());
    }

    @ParameterizedTest
    @EnumSource
    void everyMethodPassesPermissionsLimitsAndTheAuditLog(Way way) throws Exception {
        start();
        var methods = ApiMethod.all().stream()
                .filter(method -> way == Way.GRPC
                        ? !method.path().startsWith("kvorum.")
                        : !method.routes().isEmpty())
                // As in etcd, the body of a WebSocket never ends, so only streams answer there.
                .filter(method -> way != Way.WEB_SOCKET
                        || Objects.requireNonNull(DESCRIPTORS.get(method.path()))
                                .isServerStreaming())
                // Disabling authentication comes last.
                .sorted(Comparator.comparing(method -> method.equals(ApiMethod.AUTH_DISABLE)))
                .toList();
        var eve = token("eve");
        var slow = token("slow");
        var root = token("root");
        for (var method : methods) {
            for (var route : way == Way.GRPC ? List.of("") : method.routes()) {
                // As in etcd, an observer gets no reason: its stream only ends. The audit log shows why.
                boolean silent = method.equals(ApiMethod.OBSERVE);
                for (var user : List.of("", "eve")) {
                    var reply = call(way, method, route, request(method), user.isEmpty() ? "" : eve);
                    assertThat(DENIALS.stream().anyMatch(reply::contains))
                            .as("%s by '%s': %s", method, user, reply)
                            .isEqualTo(isDenied(method, user) && !silent);
                }
                var limited = call(way, method, route, request(method), slow);
                // Renewals have a rate of their own.
                while (method.equals(ApiMethod.LEASE_KEEP_ALIVE) && !limited.contains("limit")) {
                    limited = call(way, method, route, request(method), slow);
                }
                assertThat(limited).as("%s", method).contains(silent ? "" : "limit reached");
                assertThat(call(way, method, route, request(method), root))
                        .as("%s", method)
                        .doesNotContain(DENIALS)
                        .doesNotContain("limit reached");
            }
        }

        server.close();
        var lines = Files.readAllLines(directory.resolve("audit"));
        for (var method : methods) {
            var own = lines.stream()
                    .filter(line -> line.contains("\"method\":\"" + method.path() + "\"") && line.contains("127.0.0.1"))
                    .toList();
            assertThat(own).as("%s", method).anyMatch(line -> line.contains("\"user\":\"root\""));
            assertThat(own)
                    .as("%s", method)
                    .anyMatch(line -> line.contains("\"user\":\"slow\"") && line.contains("\"code\":8"));
            for (var user : List.of("", "eve")) {
                assertThat(own)
                        .as("%s", method)
                        .anyMatch(line -> line.contains("\"user\":\"" + user + "\"")
                                && DENIALS.stream().anyMatch(line::contains) == isDenied(method, user));
            }
        }
    }

    private static boolean isDenied(ApiMethod method, String user) {
        // The list of leases needs the permission for their keys.
        boolean forUsers = method.access() == MethodAccess.USERS && !method.equals(ApiMethod.LEASE_LEASES);
        return method.access() != MethodAccess.EVERYBODY && (user.isEmpty() || !forUsers);
    }

    @Test
    void aCampaignObeysTheLimitsOfItsKeys() throws Exception {
        start();

        assertThat(call(
                        Way.GRPC,
                        ApiMethod.CAMPAIGN,
                        "",
                        "{\"name\":\"" + Gateway.encoded("/full/e") + "\",\"lease\":1}",
                        token("root")))
                .contains("RESOURCE_EXHAUSTED", "prefix \"/full/\" is limited to 1 bytes");
    }

    @Test
    void theMetricsShowNoNames() throws Exception {
        start();

        assertThat(Gateway.of(server).get("/metrics"))
                .contains("kvorum_limit_refusals_total")
                .doesNotContain("acme", "\"slow\"", "/full/");
    }

    @Test
    void theMetricsShowNamesIfTheOperatorAsks() throws Exception {
        start("metrics-with-names");

        assertThat(Gateway.of(server).get("/metrics")).contains("{prefix=\"/customer/acme/\"}", "{user=\"slow\"}");
    }

    private static String request(ApiMethod method) {
        var descriptor = DESCRIPTORS.get(method.path());
        var key = descriptor == null ? null : descriptor.getInputType().findFieldByName("key");
        return REQUESTS.getOrDefault(method, key == null ? "{}" : "{\"key\":" + KEY + "}");
    }

    /** Returns the first response or the error, as text. */
    private String call(Way way, ApiMethod method, String route, String json, String token) throws Exception {
        var uri = server.clientEndpoint().resolve("/v3/" + route);
        if (way == Way.GRPC) {
            return grpc(method, json, token);
        }
        if (way == Way.GATEWAY) {
            var request = HttpRequest.newBuilder(uri)
                    .header("Authorization", token)
                    .POST(HttpRequest.BodyPublishers.ofString(json));
            try (var lines = http.send(request.build(), HttpResponse.BodyHandlers.ofLines())
                    .body()) {
                return lines.findFirst().orElse("");
            }
        }
        var first = new CompletableFuture<String>();
        var socket = http.newWebSocketBuilder()
                .header("Authorization", token)
                .buildAsync(URI.create("ws://" + uri.getAuthority() + uri.getPath()), new WebSocket.Listener() {
                    @Override
                    public CompletionStage<?> onText(WebSocket from, CharSequence text, boolean last) {
                        first.complete(text.toString());
                        return first;
                    }

                    @Override
                    public CompletionStage<?> onClose(WebSocket from, int status, String reason) {
                        first.complete("");
                        return first;
                    }
                })
                .get();
        var unused = socket.sendText(json, true);
        var reply = first.get();
        socket.abort();
        return reply;
    }

    private String grpc(ApiMethod method, String json, String token) throws Exception {
        var descriptor = DESCRIPTORS.get(method.path());
        // The health service takes empty messages, and its responses are not looked at.
        var request = DynamicMessage.newBuilder(descriptor == null ? Empty.getDescriptor() : descriptor.getInputType());
        JsonFormat.parser().ignoringUnknownFields().merge(json, request);
        var response = DynamicMessage.getDefaultInstance(
                descriptor == null ? Empty.getDescriptor() : descriptor.getOutputType());
        var call = channel.newCall(
                MethodDescriptor.newBuilder(ProtoUtils.marshaller(request.build()), ProtoUtils.marshaller(response))
                        .setType(MethodDescriptor.MethodType.UNKNOWN)
                        .setFullMethodName(method.path())
                        .build(),
                CallOptions.DEFAULT);
        var first = new CompletableFuture<String>();
        var metadata = new Metadata();
        metadata.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(DynamicMessage message) {
                        first.complete(method.equals(ApiMethod.SNAPSHOT) ? "" : message.toString());
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        first.complete(status.toString());
                    }
                },
                metadata);
        call.request(1);
        call.sendMessage(request.build());
        call.halfClose();
        var reply = first.get();
        call.cancel("enough", null);
        return reply;
    }
}
