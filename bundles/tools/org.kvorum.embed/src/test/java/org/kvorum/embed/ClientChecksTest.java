// SPDX-License-Identifier: Apache-2.0
package org.kvorum.embed;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.Delete;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.Get;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.Op;
import org.kvorum.api.client.Put;
import org.kvorum.api.client.Txn;
import org.kvorum.client.KvorumClient;
import org.kvorum.concurrent.Futures;

/** The in-process client accepts and rejects the same requests as a network client. */
class ClientChecksTest {
    @ParameterizedTest
    @ValueSource(ints = {4, 200})
    void bothClientsHaveTheSameOutcomes(int opsMax, @TempDir Path directory) {
        var config = KvorumConfig.in(directory)
                .flag("unsafe-no-fsync", "true")
                .flag("max-txn-ops", Integer.toString(opsMax))
                .flag("max-request-bytes", "10000");
        try (var server = KvorumServer.start(config);
                var remote = KvorumClient.builder()
                        .endpoints(server.clientEndpoint().toString())
                        .connect()) {
            assertThat(outcomes(server.client(), opsMax))
                    .isEqualTo(outcomes(remote, opsMax))
                    .contains("accepted", ErrorCode.TOO_MANY_OPS.name(), ErrorCode.REQUEST_TOO_LARGE.name());

            var closed = server.client();
            closed.close();
            assertThat(outcomes(closed, opsMax)).containsOnly(ErrorCode.STOPPED.name());
        }
    }

    private static List<String> outcomes(Client client, int opsMax) {
        var keys = client.keyValue();
        var calls = new ArrayList<CompletableFuture<?>>();
        var ops = new ArrayList<Op>();
        for (var key : List.of("", "k", "k".repeat(20_000))) {
            for (var get : List.of(Get.key(key), Get.key(key).at(1_000_000))) {
                ops.add(get);
                calls.add(keys.get(get));
            }
            for (var put :
                    List.of(Put.of(key, "v"), Put.of("k", key), Put.of(key, "v").lease(7))) {
                ops.add(put);
                calls.add(keys.put(put));
            }
            ops.add(Delete.key(key));
            calls.add(keys.delete(Delete.key(key)));
        }
        var branches = new ArrayList<List<Op>>();
        ops.forEach(op -> branches.addAll(List.of(List.of(op), List.of(op, op))));
        for (int count = opsMax - 1; count <= opsMax + 1; count++) {
            branches.add(Collections.nCopies(count, Get.key("k")));
        }
        for (var branch : branches) {
            var txn = new Txn(List.of(), branch, List.of());
            calls.add(keys.txn(txn));
            calls.add(keys.txn(Txn.when().otherwise(txn)));
        }
        calls.add(keys.compact(1_000_000, false));
        calls.add(client.leases().grant(Duration.ofSeconds(Long.MAX_VALUE)));
        calls.add(client.leases().renew(7));
        calls.add(client.leases().revoke(7));
        calls.add(client.leases().state(7, true));
        calls.add(client.leases().all());
        return calls.stream()
                .map(call -> call.handle((result, failure) -> failure == null
                                ? "accepted"
                                : ((KvorumException) Futures.unwrap(failure))
                                        .code()
                                        .name())
                        .join())
                .toList();
    }
}
