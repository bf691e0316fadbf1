// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.kv.ErrorCode;
import org.kvorum.api.kv.StatusCode;
import org.kvorum.api.rpc.RpcException;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.WireWriter;
import org.kvorum.command.PutRequest;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.rpc.fake.FakeContext;

final class AuditLogTest {
    private static final String PUT = "etcdserverpb.KV/Put";
    private static final String RANGE = "etcdserverpb.KV/Range";

    @TempDir
    private Path directory;

    private static Bytes put(String key) {
        return new PutRequest(Bytes.utf8(key), Bytes.utf8("secret"), 0, false, false, false).encode();
    }

    private static Bytes key(String key) {
        return new WireWriter(16).bytes(1, Bytes.utf8(key)).toBytes();
    }

    private AuditLog open(String policy) throws IOException {
        return new AuditLog(
                directory.resolve("audit").toString(),
                AuditPolicy.parse(policy),
                Metrics.none(),
                new SystemEnvironment());
    }

    private List<String> lines() throws IOException {
        return Files.readAllLines(directory.resolve("audit"));
    }

    @Test
    void recordsKeysAndResultsButNoValues() throws IOException {
        var header = new WireWriter(16).message(1, out -> out.varint(3, 42)).toBytes();
        try (var log = open("writes")) {
            log.record(PUT, FakeContext.user("alice"), put("a"), null, header, 1_500_000);
            log.record(RANGE, FakeContext.user("alice"), key("a"), null, header, 0);
        }
        assertThat(lines()).singleElement().satisfies(line -> assertThat(line)
                .startsWith("{\"ts\":\"20")
                .endsWith("\"user\":\"alice\",\"remote\":\"192.0.2.1:5\",\"method\":\"etcdserverpb.KV/Put\","
                        + "\"request\":\"key:\\\"a\\\" value_size:6\",\"revision\":42,\"code\":0,\"took\":\"1.5ms\"}"));
    }

    @Test
    void refusedRequestsAreAlwaysThere() throws IOException {
        var login = new WireWriter(16).string(1, "mallory").string(2, "hunter2").toBytes();
        try (var log = open("none")) {
            log.record(PUT, FakeContext.user("alice"), put("a"), null, Bytes.EMPTY, 0);
            log.record(
                    RANGE,
                    FakeContext.user("alice"),
                    key("a"),
                    new RpcException(StatusCode.PERMISSION_DENIED, "denied"),
                    Bytes.EMPTY,
                    0);
            log.record(
                    "etcdserverpb.Auth/Authenticate",
                    new FakeContext(Caller.unknown(), ""),
                    login,
                    new RpcException(StatusCode.INVALID_ARGUMENT, ErrorCode.AUTH_FAILED.text()),
                    Bytes.EMPTY,
                    0);
        }
        assertThat(lines()).hasSize(2);
        assertThat(lines().get(0)).contains("\"code\":7,\"error\":\"denied\"");
        assertThat(lines().get(1)).contains("name:\\\"mallory\\\"").doesNotContain("hunter2");
    }

    @Test
    void theFirstMatchingRuleCounts() throws IOException {
        var policy = Files.writeString(directory.resolve("policy"), """
                {"rules": [{"level": "none", "users": ["robot"], "prefixes": ["events/"]}, {"level": "all"}]}""");
        try (var log = open(policy.toString())) {
            log.record(PUT, FakeContext.user("robot"), put("events/1"), null, Bytes.EMPTY, 0);
            log.record(PUT, FakeContext.user("robot"), put("conf"), null, Bytes.EMPTY, 0);
            log.record(RANGE, FakeContext.user("alice"), key("events/1"), null, Bytes.EMPTY, 0);
        }
        assertThat(lines()).hasSize(2);
    }

    @Test
    void startsANewFileWhenOneIsFull() throws IOException {
        var policy = Files.writeString(
                directory.resolve("policy"), "{\"rules\": [{\"level\": \"all\"}], \"fileMegabytes\": 1, \"files\": 3}");
        var key = "k".repeat(300_000);
        try (var log = open(policy.toString())) {
            for (int i = 0; i < 12; i++) {
                log.record(PUT, FakeContext.user("alice"), put(key), null, Bytes.EMPTY, 0);
            }
        }
        try (var files = Files.list(directory)) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .containsExactlyInAnyOrder("policy", "audit", "audit.1", "audit.2");
        }
        assertThat(lines()).hasSize(3);
    }

    @Test
    void refusesInvalidPolicies() throws IOException {
        assertThatThrownBy(() -> AuditPolicy.parse("nonsense"))
                .hasMessage("--audit-policy: \"nonsense\" is neither none, writes or all, nor a file");
        var file = Files.writeString(directory.resolve("policy"), "{\"rule\": []}");
        assertThatThrownBy(() -> AuditPolicy.parse(file.toString())).hasMessageContaining("unknown name \"rule\"");
        Files.writeString(file, "{\"rules\": [{\"level\": \"some\"}]}");
        assertThatThrownBy(() -> AuditPolicy.parse(file.toString())).hasMessageContaining("is \"some\"");
    }
}
