// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.kvorum.cli.command.CommandHandler;
import org.kvorum.cli.text.Utf8;
import org.kvorum.client.rpc.Credentials;

/** Holds for a member of Kvorum and for etcd. The server allows 10 operations and 20,000 bytes in a request. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class HistoryContract {
    static final Map<String, String> LIMITS = Map.of("max-txn-ops", "10", "max-request-bytes", "20000");

    abstract String endpoint();

    final Ctl ctl() {
        return new Ctl(endpoint(), Credentials.NONE);
    }

    private static String withoutTimes(String output) {
        return output.replaceAll(" \\(written [^)]*\\)| (at|by|between \\S+ and) \\S+Z", "");
    }

    @Test
    void anUndoShowsAsksWritesAndIsIdempotent() {
        var ctl = ctl();
        ctl.ok("put a/deleted 1", "put a/changed 1", "put a/same 1");
        long then = ctl.revision();
        ctl.ok("del a/deleted", "put a/changed 22", "put a/same 1", "put a/created 1", "put a0 outside");
        var undo = "undo --prefix a/ --to-revision " + then;

        assertThat(withoutTimes(ctl.ok(undo + " --dry-run --yes"))).isEqualTo("""
                From revision %d back to revision %d:
                  revert    a/changed (2 B -> 1 B)
                  delete    a/created (1 B)
                  restore   a/deleted (1 B)
                To restore: 1. To revert: 1. To delete: 1.
                Reverting and deleting keys discards newer writes; --only-deleted keeps them.
                """.formatted(then + 5, then));
        assertThat(ctl.answering(() -> "y\n").fails(1, undo)).contains("nothing was written");
        assertThat(ctl.revision()).isEqualTo(then + 5);

        assertThat(ctl.answering(() -> "yes\n").ok(undo))
                .contains("Undone: 3 keys.\nTo revert this, undo with --to-revision " + (then + 5));
        assertThat(ctl.state("a")).isEqualTo("a/changed 1 a/deleted 1 a/same 1 a0 outside");
        assertThat(ctl.ok(undo)).contains("Nothing to undo.");

        ctl.ok("undo --prefix a/ --only-deleted --yes --to-revision " + (then + 5));
        assertThat(ctl.state("a/")).isEqualTo("a/changed 1 a/created 1 a/deleted 1 a/same 1");
    }

    @Test
    void aChangeAfterThePlanIsNotOverwritten() {
        var ctl = ctl();
        ctl.ok("put b/1 old", "put b/2 old", "put b/3 old");
        long then = ctl.revision();
        ctl.ok("del --prefix b/", "put b/3 new", "put b/4 new", "put b/5 new");
        ctl.answering(() -> {
            ctl().ok("put b/1 theirs", "put b/3 theirs", "put b/4 theirs", "del b/5", "put b/6 theirs");
            return "yes";
        });

        assertThat(ctl.fails(10, "undo --prefix b/ --to-revision " + then))
                .contains("conflict  b/1", "conflict  b/3", "conflict  b/4", "Undone: 2 keys", "not written: 3 keys")
                .contains("undo with --to-revision " + (ctl.revision() - 1)
                        + "; that also reverts later changes by other clients");
        assertThat(ctl.state("b/")).isEqualTo("b/1 theirs b/2 old b/3 theirs b/4 theirs b/6 theirs");
    }

    @Test
    void aCompactionAtThePromptLosesNothing() {
        var ctl = ctl();
        ctl.ok("put i/changed old", "put i/deleted old");
        long then = ctl.revision();
        ctl.ok("put i/changed new", "del i/deleted", "put i/created new");
        ctl.answering(() -> {
            ctl().ok("put other x", "compaction " + (then + 4));
            return "yes";
        });

        ctl.ok("undo --prefix i/ --to-revision " + then);
        assertThat(ctl.state("i/")).isEqualTo("i/changed old i/deleted old");
    }

    @Test
    void aContinuedUndoLeavesWhatWasWrittenAfterTheFirstListing() {
        var ctl = ctl();
        ctl.ok("put j/1 old", "put j/2 old", "put j/3 old");
        long then = ctl.revision();
        ctl.ok("del --prefix j/", "put j/3 corrupt");
        var flags = "--to-revision " + then + " --unchanged-since " + ctl.revision();
        ctl.ok("put j/1 old", "put j/2 theirs", "put j/4 theirs");

        assertThat(ctl.fails(10, "undo --prefix j/ --yes " + flags))
                .contains("conflict  j/2", "conflict  j/4", flags + ".", "Undone: 1 key.", "not written: 2 keys");
        assertThat(ctl.state("j/")).isEqualTo("j/1 old j/2 theirs j/3 old j/4 theirs");
        assertThat(ctl.fails(10, "undo --prefix j/ " + flags)).doesNotContain("Nothing to undo");
    }

    @Test
    void aContinuedUndoLeavesWhatWasDeletedAfterTheFirstListing() {
        var ctl = ctl();
        ctl.ok("put jd/1 old", "put jd/2 old", "put jd/3 old");
        long then = ctl.revision();
        ctl.ok("put jd/1 corrupt", "del jd/2", "del jd/3");
        var flags = "--to-revision " + then + " --unchanged-since " + ctl.revision();
        // The first run has restored jd/2.
        ctl.ok("put jd/2 old", "del jd/1", "del jd/2");

        assertThat(ctl.fails(10, "undo --prefix jd/ --yes " + flags))
                .contains("conflict  jd/1", "conflict  jd/2", "Undone: 1 key.", "not written: 2 keys");
        assertThat(ctl.state("jd/")).isEqualTo("jd/3 old");
    }

    @Test
    void aKeyGetsItsLeaseOrIsSkipped() {
        var ctl = ctl();
        var living = ctl.grant();
        var gone = ctl.grant();
        var ending = ctl.grant();
        ctl.ok("put c/living v --lease " + living, "put c/gone v --lease " + gone, "put c/ending v --lease " + ending);
        var undo = "undo --prefix c/ --to-revision " + ctl.revision();
        ctl.ok("del --prefix c/", "lease revoke " + gone);
        ctl.answering(() -> {
            ctl().ok("lease revoke " + ending);
            return "yes";
        });

        assertThat(ctl.ok(undo))
                .contains("skip      c/gone (1 B, lease " + gone + ", which no longer exists)", "skipped   c/ending");
        assertThat(ctl.state("c/")).isEqualTo("c/living v");
        assertThat(ctl.ok("lease timetolive --keys " + living)).contains("c/living");

        assertThat(ctl.ok(undo + " --without-lease --yes")).contains("written without it");
        assertThat(ctl.state("c/")).isEqualTo("c/ending v c/gone v c/living v");
        assertThat(ctl.ok(undo + " --without-lease")).contains("Nothing to undo.");
    }

    @Test
    void anInterruptedUndoIsContinuedInPagesAndWithinTheLimits() {
        var ctl = ctl();
        for (int first = 100; first < 200; first += 10) {
            var puts = IntStream.range(first, first + 10)
                    .mapToObj(i -> "put d/" + i + " " + "v".repeat(i < 190 ? 1 : 1900) + "\n")
                    .collect(Collectors.joining());
            ctl.answering(() -> "\n" + puts + "\n\n").ok("txn");
        }
        ctl.ok("put d/large " + "v".repeat(19_000), "put d/larger " + "v".repeat(19_001));
        var state = ctl.state("d/");
        long then = ctl.revision();
        ctl.ok("del --prefix d/");
        ctl.answering(() -> {
            ctl.interrupt();
            return "yes";
        });

        var flags = "--to-revision " + then + " --unchanged-since " + (then + 1);
        assertThat(ctl.fails(CommandHandler.INTERRUPTED_BY_SIGNAL, "undo --prefix d/ --to-revision " + then))
                .contains("and 52 more to restore", "after an interruption, run the command again with " + flags)
                .contains("stopped after at least ", "to continue, run the command again with " + flags);
        ctl.ok("undo --prefix d/ --yes " + flags);
        assertThat(ctl.state("d/")).isEqualTo(state);
    }

    @Test
    void aKeyThatIsTooLargeDoesNotStopTheOthers() {
        var ctl = ctl();
        ctl.ok("put e/" + "k".repeat(10_000) + " v", "put e/z v");
        long then = ctl.revision();
        ctl.ok("del --prefix e/");

        assertThat(ctl.fails(10, "undo --prefix e/ --yes --to-revision " + then))
                .contains("too large");
        assertThat(ctl.state("e/")).isEqualTo("e/z v");
    }

    @Test
    void keysAndValuesMayBeBinary() {
        var ctl = ctl();
        var bytes = Utf8.text(ByteString.fromHex("ff00ff"));
        ctl.ok("put f/" + bytes + " " + bytes);
        var state = ctl.ok("get --prefix f/ --hex");
        long then = ctl.revision();
        ctl.ok("del --prefix f/");

        assertThat(ctl.ok("diff --prefix f/ " + then)).isEqualTo("deleted \"f/\\xff\\x00\\xff\" (3 B)\n  (binary)\n");
        ctl.ok("undo --yes --prefix f/" + bytes + " --to-revision " + then);
        assertThat(ctl.ok("get --prefix f/ --hex")).isEqualTo(state);
    }

    @Test
    void aDiffShowsValuesAsTextAndAsJson() {
        var ctl = ctl();
        ctl.ok("put g/1 a", "put g/2 a");
        long then = ctl.revision();
        ctl.ok("del g/1", "put g/2 b", "put g/3 a");

        assertThat(ctl.ok("diff " + then + " " + (then + 2) + " --prefix g/")).isEqualTo("""
                deleted g/1 (1 B)
                  -a
                changed g/2 (1 B -> 1 B)
                  -a
                  +b
                """);
        assertThat(ctl.ok("diff " + (then + 2) + " -w json --brief")).isEqualTo("""
                {"change":"created","key":"Zy8z","after":{"key":"Zy8z","create_revision":%d,"mod_revision":%<d,"version":1}}
                """.formatted(then + 3));
        assertThat(ctl.fails(1, "diff " + (then + 4))).contains("future revision");
    }

    @Test
    void aHistoryHasDeletionsAndNamesTheCompaction() {
        var ctl = ctl();
        ctl.ok("put h one", "put h two", "put other x", "del h", "put h three", "del h", "put other x");
        long first = ctl.revision() - 6;

        assertThat(withoutTimes(ctl.ok("history h --rev " + first)))
                .isEqualTo("""
                revision %d: created, 3 B
                  +one
                revision %d: changed, 3 B
                  -one
                  +two
                revision %d: deleted
                revision %d: created, 5 B
                  +three
                revision %d: deleted
                """.formatted(first, first + 1, first + 3, first + 4, first + 5));

        ctl.ok("compaction " + (first + 2));
        assertThat(withoutTimes(ctl.ok("history h --brief")))
                .startsWith("The history before revision " + (first + 2) + " is compacted.\nrevision " + (first + 1)
                        + ": changed, 3 B\nrevision " + (first + 3) + ": deleted\n");
        assertThat(ctl.ok("history h -w json"))
                .startsWith("{\"compactRevision\":" + (first + 2) + "}\n")
                .contains("\"change\":\"created\",\"size\":5", "\"difference\":[\"+three\"]");
        assertThat(ctl.ok("history never")).endsWith("The key has no history.\n");
        assertThat(ctl.fails(1, "undo --prefix h --yes --to-revision " + first))
                .contains("has no backup", "the oldest revision available is " + (first + 2));
    }
}
