// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.admission;

import static org.kvorum.server.LocalCluster.get;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.auth.ClientCall;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;
import org.kvorum.command.AuthCommand;
import org.kvorum.command.Command;
import org.kvorum.command.Compare;
import org.kvorum.command.KeyPermission;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.RequestOp;
import org.kvorum.command.TxnRequest;
import org.kvorum.server.LocalCluster;

/** A real member with users. Alice and Bob may read and write all keys below {@code /}; Eve may do nothing. */
abstract class Guarded {
    static final String REMOTE = "192.0.2.1:5";

    @TempDir
    Path directory;

    LocalCluster cluster;

    @SuppressWarnings("NullAway.Init")
    KvorumMember member;

    @BeforeEach
    void create() {
        cluster = new LocalCluster(directory);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    void start() throws Exception {
        member = cluster.found("m").member("m");
        change(new AuthCommand.RoleAdd("all"));
        change(new AuthCommand.RoleGrantPermission("all", new KeyPermission(KeyPermission.READ_WRITE, prefix("/"))));
        for (var user : List.of("root", "alice", "bob", "eve")) {
            change(new AuthCommand.UserAdd(user, true, ""));
        }
        change(new AuthCommand.UserGrantRole("root", "root"));
        change(new AuthCommand.UserGrantRole("alice", "all"));
        change(new AuthCommand.UserGrantRole("bob", "all"));
        change(new AuthCommand.Enable());
    }

    String file(String name, String content) throws IOException {
        return Files.writeString(directory.resolve(name), content).toString();
    }

    void change(Command command) throws Exception {
        get(member.propose(command, Caller.process()));
    }

    /** Returns a user in a new call; an unauthenticated client for the empty name. */
    Caller as(String user) {
        return member.users().auth().identify("", user).in(new ClientCall("test/Call", false, "", () -> REMOTE));
    }

    /** Returns the text of the error; empty if the request succeeds. */
    static String error(CompletableFuture<?> response) throws Exception {
        return get(response.handle((result, failure) ->
                failure == null ? "" : RpcException.of(failure).text()));
    }

    String send(String user, Command command) throws Exception {
        if (command instanceof RangeRequest range) {
            return error(member.keys().range(range, as(user)));
        }
        return error(
                command instanceof TxnRequest txn
                        ? member.keys().txn(txn, as(user))
                        : member.propose(command, as(user)));
    }

    static KeyRange prefix(String prefix) {
        return KeyRange.prefix(Bytes.utf8(prefix));
    }

    static PutRequest put(String key, int valueBytes) {
        return new PutRequest(Bytes.utf8(key), Bytes.utf8("v".repeat(valueBytes)), 0, false, false, false);
    }

    static RangeRequest read(String prefix) {
        return RangeRequest.of(Bytes.utf8(prefix), prefix(prefix).rangeEnd());
    }

    static Compare absent(String key) {
        return Compare.number(Bytes.utf8(key), Compare.CREATE, Compare.EQUAL, 0);
    }

    static TxnRequest txn(List<Compare> compare, RequestOp... success) {
        return new TxnRequest(compare, List.of(success), List.of());
    }
}
