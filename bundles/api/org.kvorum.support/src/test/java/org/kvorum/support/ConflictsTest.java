// SPDX-License-Identifier: Apache-2.0
package org.kvorum.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.DeleteRangeRequest;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RequestOp;
import org.kvorum.command.TxnRequest;

class ConflictsTest {
    @Test
    void agreesWithThePlainFormOfEtcdsRule() {
        var random = new Random(1);
        int conflicts = 0;
        for (int i = 0; i < 30_000; i++) {
            var branch = branch(random, 3);
            boolean expected = !new Touched().add(branch);
            assertThat(new Conflicts().exist(branch)).as("%s", branch).isEqualTo(expected);
            conflicts += expected ? 1 : 0;
        }
        assertThat(conflicts).isBetween(3_000, 27_000);
    }

    @Test
    void manyDeletesAndPutsTakeFewSteps() {
        var ops = new ArrayList<RequestOp>();
        for (int i = 0; i < 50_000; i++) {
            ops.add(delete("d" + i, "d" + i + "z"));
            ops.add(put("p" + i));
        }
        List<RequestOp> branch = ops;
        for (int depth = 0; depth < 100; depth++) {
            List<RequestOp> other = List.of(put("other" + depth));
            branch = List.of(depth % 2 == 0 ? txn(branch, other) : txn(other, branch));
        }
        var check = new Conflicts();

        assertThat(check.exist(branch)).isFalse();
        assertThat(check.steps()).isBetween(100_000L, 100L * ops.size());
    }

    private static List<RequestOp> branch(Random random, int depth) {
        var ops = new ArrayList<RequestOp>();
        for (int i = random.nextInt(4); i > 0; i--) {
            int kind = random.nextInt(depth == 0 ? 5 : 9);
            if (kind < 3) {
                ops.add(put(key(random)));
            } else if (kind < 5) {
                ops.add(delete(key(random), List.of("", "", "\0", key(random)).get(random.nextInt(4))));
            } else {
                ops.add(txn(branch(random, depth - 1), branch(random, depth - 1)));
            }
        }
        return ops;
    }

    private static String key(Random random) {
        return Character.toString('a' + random.nextInt(12));
    }

    private static RequestOp put(String key) {
        return new RequestOp.Put(new PutRequest(Bytes.utf8(key), Bytes.EMPTY, 0, false, false, false));
    }

    private static RequestOp delete(String key, String end) {
        return new RequestOp.DeleteRange(new DeleteRangeRequest(Bytes.utf8(key), Bytes.utf8(end), false));
    }

    private static RequestOp txn(List<RequestOp> success, List<RequestOp> failure) {
        return new RequestOp.Txn(new TxnRequest(List.of(), success, failure));
    }

    /** Compares each put with each delete. */
    private static final class Touched {
        final Set<Bytes> puts = new HashSet<>();
        final List<DeleteRangeRequest> deletes = new ArrayList<>();

        boolean add(List<RequestOp> ops) {
            for (var op : ops) {
                if (op instanceof RequestOp.DeleteRange delete) {
                    deletes.add(delete.request());
                }
            }
            for (var op : ops) {
                if (op instanceof RequestOp.Txn txn) {
                    var success = new Touched();
                    var failure = new Touched();
                    if (!success.add(txn.request().success())
                            || !failure.add(txn.request().failure())
                            || success.puts.stream().anyMatch(this::has)
                            || failure.puts.stream().anyMatch(this::has)) {
                        return false;
                    }
                    for (var branch : List.of(success, failure)) {
                        puts.addAll(branch.puts);
                        deletes.addAll(branch.deletes);
                    }
                }
            }
            for (var op : ops) {
                if (op instanceof RequestOp.Put put) {
                    if (has(put.request().key())) {
                        return false;
                    }
                    puts.add(put.request().key());
                }
            }
            return true;
        }

        boolean has(Bytes key) {
            return puts.contains(key)
                    || deletes.stream()
                            .anyMatch(delete -> delete.rangeEnd().isEmpty()
                                    ? key.equals(delete.key())
                                    : key.compareTo(delete.key()) >= 0 && key.compareTo(delete.rangeEnd()) < 0);
        }
    }
}
