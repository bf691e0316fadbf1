// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.server.LocalCluster.get;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.AuthCommand;
import org.kvorum.command.Compare;
import org.kvorum.command.KeyPermission;
import org.kvorum.command.LeaseGrantRequest;
import org.kvorum.command.LeaseRevokeRequest;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.RequestOp;

/** The thread of a caller is an event loop, so its work must not grow with the data. Allocations measure that work. */
final class CallerWorkTest extends Guarded {
    private static final long BYTES_MAX = 128 << 10;
    private static final int BATCH = 100;

    @Test
    void noRequestVisitsTheDataOnTheThreadOfItsCaller() throws Exception {
        cluster.with("audit-log", directory.resolve("audit").toString())
                .with("audit-policy", file("policy", "{\"rules\": [{\"level\": \"all\", \"prefixes\": [\"/x/\"]}]}"));
        start();
        for (int batch = 0; batch < 100; batch++) {
            var grants = new CompletableFuture<?>[BATCH];
            var puts = new RequestOp[BATCH];
            for (int i = 0; i < BATCH; i++) {
                int id = batch * BATCH + i + 1;
                grants[i] = member.propose(new LeaseGrantRequest(3600, id), Caller.process());
                puts[i] = new RequestOp.Put(leased("/many/" + id, 1));
            }
            get(CompletableFuture.allOf(grants));
            change(txn(List.of(), puts));
        }
        for (int i = 0; i < 30; i++) {
            change(new PutRequest(Bytes.utf8("/large/" + i), Bytes.wrap(new byte[300_000]), 2, false, false, false));
        }

        var requests = new LinkedHashMap<String, Callable<String>>();
        requests.put("renew", () -> error(member.leases().renewLease(1, as("alice"))));
        requests.put("list", () -> error(member.leases().leaseIds(as("alice"))));
        requests.put("put", () -> send("alice", leased("/many/1", 1)));
        requests.put("denied revoke", () -> send("eve", new LeaseRevokeRequest(1)));
        requests.put("denied keys", () -> error(member.leases().leaseTimeToLive(1, true, as("eve"))));
        for (var name : List.of("/many/", "/large/")) {
            var keys = prefix(name);
            for (int target = 0; target <= 4; target++) {
                for (boolean keysOnly : List.of(false, true)) {
                    var range = new RangeRequest(
                            keys.key(), keys.rangeEnd(), 40, 0, 1, target, true, keysOnly, false, 0, 0, 0, 0);
                    requests.put(range.toString(), () -> send("alice", range));
                    requests.put("txn " + range, () -> send("alice", txn(List.of(), new RequestOp.Range(range))));
                }
                var compare = new Compare(Compare.NOT_EQUAL, target, keys.key(), 0, 0, Bytes.EMPTY, keys.rangeEnd());
                requests.put(compare.toString(), () -> send("alice", txn(List.of(compare))));
            }
        }

        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        var excess = new ArrayList<String>();
        for (var request : requests.entrySet()) {
            long bytes = Long.MAX_VALUE;
            // The first run also loads classes.
            for (int run = 0; run < 3 && bytes > BYTES_MAX; run++) {
                long before = threads.getCurrentThreadAllocatedBytes();
                var error = request.getValue().call();
                bytes = threads.getCurrentThreadAllocatedBytes() - before;
                assertThat(error)
                        .isEqualTo(request.getKey().startsWith("denied") ? ErrorCode.PERMISSION_DENIED.text() : "");
            }
            if (bytes > BYTES_MAX) {
                excess.add(bytes + " bytes: " + request.getKey());
            }
        }
        assertThat(excess).isEmpty();
    }

    @Test
    void theCheckOfALeaseSkipsNoForbiddenKey() throws Exception {
        start();
        change(new AuthCommand.RoleGrantPermission("all", new KeyPermission(KeyPermission.READ, prefix("0"))));
        change(new AuthCommand.RoleGrantPermission(
                "all", new KeyPermission(KeyPermission.READ_WRITE, KeyRange.single(Bytes.utf8("a")))));
        change(new AuthCommand.RoleGrantPermission(
                "all", new KeyPermission(KeyPermission.READ_WRITE, new KeyRange(Bytes.utf8("x"), Bytes.of((byte) 0)))));
        change(new LeaseGrantRequest(3600, 1));
        for (var key : List.of("/", "/a", "a", "x", "z")) {
            change(leased(key, 1));
        }
        for (var key : List.of(".", "0", "1", "a\0", "w")) {
            assertThat(error(member.leases().renewLease(1, as("alice")))).isEmpty();
            change(leased(key, 1));
            assertThat(error(member.leases().renewLease(1, as("alice")))).isEqualTo(ErrorCode.PERMISSION_DENIED.text());
            assertThat(error(member.leases().leaseIds(as("alice"))))
                    .isEqualTo(key.equals("0") ? "" : ErrorCode.PERMISSION_DENIED.text());
            change(leased(key, 0));
        }
    }

    private static PutRequest leased(String key, long lease) {
        return new PutRequest(Bytes.utf8(key), Bytes.utf8("v"), lease, false, false, false);
    }
}
