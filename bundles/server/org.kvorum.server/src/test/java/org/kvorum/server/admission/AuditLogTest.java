// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.server.LocalCluster.get;

import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.member.AdmissionRequest;
import org.kvorum.api.member.RequestException;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.AuthCommand;
import org.kvorum.command.DeleteRangeRequest;
import org.kvorum.command.KeyPermission;
import org.kvorum.command.LeaseGrantRequest;
import org.kvorum.command.LeaseRevokeRequest;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RequestOp;
import org.kvorum.command.RequestText;
import org.kvorum.command.TxnRequest;

@Tag("full")
final class AuditLogTest extends Guarded {
    private static final String SECRET = """
            {"rules": [{"level": "none", "prefixes": ["/quiet/"]}, {"level": "writes", "users": ["*"], "prefixes": ["/secret/"]}]}""";

    private void start(String policy) throws Exception {
        cluster.with("audit-log", directory.resolve("audit").toString())
                .with("audit-policy", policy.startsWith("{") ? file("policy", policy) : policy);
        start();
    }

    /** Stops the member, and returns the lines that are not about the set-up. */
    private List<String> lines() throws IOException {
        cluster.stop("m");
        return Files.readAllLines(directory.resolve("audit")).stream()
                .filter(line -> !line.contains("\"remote\":\"process\",\"method\":\"etcdserverpb.Auth/"))
                .toList();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions")
    void recordsKeysAndResultsButNoValues() throws Exception {
        start("writes");
        send("alice", put("/a", 6));
        send("alice", read("/a"));
        send("alice", txn(List.of(absent("/a")), new RequestOp.Range(read("/a"))));
        change(put("/b", 1));

        assertThat(lines())
                .satisfiesExactly(
                        line -> assertThat(line).startsWith("{\"ts\":\"20").contains("""
                                "user":"alice","remote":"192.0.2.1:5","method":"test/Call","request":"key:\\"/a\\" value_size:6","revision":2,"code":0,"took":\""""),
                        line -> assertThat(line).contains("\"remote\":\"process\",\"method\":\"etcdserverpb.KV/Put\""));
        assertThat(Files.getPosixFilePermissions(directory.resolve("audit")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void everyWayToWriteAKeyIsRecorded() throws Exception {
        start(SECRET);
        var secret = new RequestOp.Put(put("/secret/a", 1));
        var padded = Stream.concat(
                        IntStream.range(0, 100)
                                .mapToObj(i -> new RequestOp.Put(put("/other/" + i + "x".repeat(500), 1))),
                        Stream.of(secret))
                .toArray(RequestOp[]::new);
        var writes = List.of(
                secret.request(),
                txn(List.of(), secret),
                txn(List.of(absent("/x")), secret),
                txn(List.of(absent("/quiet/x")), new RequestOp.Put(put("/quiet/y", 1)), secret),
                new TxnRequest(
                        List.of(absent("/secret/a")), List.of(), List.of(new RequestOp.Txn(txn(List.of(), secret)))),
                txn(List.of(), padded),
                new PutRequest(Bytes.utf8("/secret/a"), Bytes.EMPTY, 7, false, false, false),
                new LeaseRevokeRequest(7));
        send("alice", new LeaseGrantRequest(600, 7));
        for (var key : List.of("/a", "/quiet/a", "/r", "/z")) {
            send("alice", new PutRequest(Bytes.utf8(key), Bytes.EMPTY, 7, false, false, false));
        }
        for (var write : writes) {
            assertThat(send("alice", write)).isEmpty();
        }
        send("alice", put("/other", 1));
        send("alice", put("/quiet/a", 1));
        send("alice", txn(List.of(absent("/secret/a")), new RequestOp.Put(put("/other", 1))));
        send("alice", new DeleteRangeRequest(Bytes.utf8("/"), Bytes.utf8("0"), false));

        var lines = lines().stream().filter(line -> line.contains("method")).toList();
        assertThat(lines).hasSize(writes.size() + 1).allMatch(line -> line.length() < 6000);
        assertThat(lines.subList(0, writes.size())).allMatch(line -> line.contains("/secret/a"));
        assertThat(lines.get(writes.size())).contains("\"deleted\":103");
    }

    @Test
    void aLongTransactionCannotHideWhatItHasChanged() throws Exception {
        start(SECRET);
        var decoys = IntStream.range(0, 40)
                .mapToObj(i -> new RequestOp.DeleteRange(
                        new DeleteRangeRequest(Bytes.utf8("/secret/" + i + "x".repeat(300)), Bytes.EMPTY, false)));
        var hidden = new RequestOp.Txn(
                txn(List.of(), new RequestOp.Put(put("/secret/hidden", 1)), new RequestOp.Put(put("/other", 1))));
        send("alice", txn(List.of(), Stream.concat(decoys, Stream.of(hidden)).toArray(RequestOp[]::new)));

        assertThat(lines())
                .hasSize(2)
                .last()
                .asString()
                .endsWith("\"changed\":\"key:\\\"/secret/hidden\\\"\",\"revision\":2}");
    }

    @ParameterizedTest
    @CsvSource({
        "TXN_RESPONSE_TOO_LARGE, true",
        "NO_SPACE, true",
        "TIMEOUT, true",
        "REQUEST_CANCELED, true",
        "TOO_MANY_REQUESTS, false"
    })
    void aLongTransactionCannotHideBehindAnError(ErrorCode error, boolean mayBeApplied) throws Exception {
        start(SECRET);
        var decoys = IntStream.range(0, 40)
                .<RequestOp>mapToObj(i -> new RequestOp.Put(put("/secret/" + i + "x".repeat(300), 1)));
        var hidden = new RequestOp.Txn(new TxnRequest(
                List.of(absent("/secret/a")), List.of(), List.of(new RequestOp.Put(put("/secret/hidden", 1)))));
        var txn = txn(List.of(), Stream.concat(decoys, Stream.of(hidden)).toArray(RequestOp[]::new));
        var failed = member.admit(
                AdmissionRequest.of(txn),
                as("alice"),
                () -> CompletableFuture.failedFuture(new RequestException(error)));

        assertThat(error(failed)).isEqualTo(error.text());
        assertThat(lines().stream().anyMatch(line -> line.matches(".*\"maybe-changed\":.*/secret/hidden.*")))
                .isEqualTo(mayBeApplied);
    }

    @Test
    void changesOfUsersAndRolesHaveTheirFacts() throws Exception {
        start("writes");
        send("root", new AuthCommand.UserGrantRole("eve", "all"));
        send("root", new AuthCommand.RoleGrantPermission("all", new KeyPermission(KeyPermission.WRITE, prefix("x"))));
        get(member.users()
                .proposeWithPassword(
                        "hunter2", hash -> new AuthCommand.UserAdd("a\" role:\"root", false, hash), as("root")));

        assertThat(lines().stream()
                        .map(line -> JsonParser.parseString(line)
                                .getAsJsonObject()
                                .get("request")
                                .getAsString()))
                .containsExactly(
                        "name:\"eve\" role:\"all\"",
                        "role:\"all\" type:WRITE key:\"x\" range_end:\"y\"",
                        "name:\"a\\\" role:\\\"root\"");
    }

    @Test
    void refusalsAreAlwaysThere() throws Exception {
        start("none");
        send("alice", put("/a", 1));
        send("eve", read("/a"));
        error(member.users().authenticate("mallory", "hunter2", as("")));

        assertThat(lines())
                .satisfiesExactly(
                        line -> assertThat(line).contains("\"code\":7,\"error\":\"etcdserver: permission denied\""),
                        line -> assertThat(line).contains("mallory").doesNotContain("hunter2"));
    }

    @Test
    void aFloodOfRefusalsIsShortAndSummarized() throws Exception {
        start("all");
        var name = "\1".repeat(2_000_000);
        for (int i = 0; i < 1000; i++) {
            error(member.admit(
                    AdmissionRequest.withoutKeys(ApiMethod.USER_GET, RequestText.text("name", name)),
                    as(""),
                    CompletableFuture::new));
        }
        send("eve", read("/a"));

        var lines = lines();
        assertThat(lines).hasSize(102).allMatch(line -> line.length() < 1000);
        assertThat(lines.get(100)).contains("\"user\":\"eve\"");
        assertThat(lines.get(101)).endsWith("\"client\":\"192.0.2.1\",\"omitted\":900}");
    }
}
