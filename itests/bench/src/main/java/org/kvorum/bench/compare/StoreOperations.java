// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import static org.kvorum.bench.compare.Operation.time;
import static org.kvorum.bench.compare.Site.check;
import static org.kvorum.bench.compare.Site.millis;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import org.kvorum.api.client.Delete;
import org.kvorum.api.client.Get;
import org.kvorum.bench.h2.Links;
import org.kvorum.bench.load.Engine;
import org.kvorum.bench.load.Exchange;
import org.kvorum.bench.load.FillLoad;
import org.kvorum.bench.load.Keys;
import org.kvorum.bench.load.Listing;
import org.kvorum.bench.load.Plan;
import org.kvorum.bench.load.Ticks;
import org.kvorum.bench.load.Values;
import org.kvorum.bench.load.Watches;

/** The operations whose cost depends on the stored data, on one member. The first one fills the store. */
record StoreOperations(StoreSize size, Path kvorumctl) {
    private static final String ALL = "store/";
    private static final int PARTS = 4;
    private static final String QUARTER = ALL + "0/";

    /** The keys of that quarter whose numbers have up to four digits. */
    private static final String UNDONE = QUARTER + "000000";

    List<Operation> all() {
        long quarter = part(0).count();
        return List.of(
                time("fill", site -> millis(() -> write(site, PARTS, quarter))).inMean(),
                time("get a quarter", site -> list(site, QUARTER, quarter, Listing::whole))
                        .inMean(),
                time("get a quarter in pages", site -> list(site, QUARTER, quarter, Listing::byPages))
                        .inMean(),
                time("get a quarter as a stream", site -> list(site, QUARTER, quarter, Listing::byStream)),
                time("get keys only", site -> list(site, ALL, size.keys, Listing::keysOnly))
                        .inMean(),
                time("count keys", site -> site.median(5, _ -> checkCount(site, ALL, size.keys))),
                time(
                                "watch the history of a quarter",
                                site -> watch(site, 1 + quarter, watches -> watches.ofHistory(QUARTER)))
                        .inMean(),
                time("hashkv", StoreOperations::hash).inMean(),
                time("/metrics", site -> site.median(30, _ -> site.http("/metrics", "", "etcd_server_has_leader 1")))
                        .inMean(),
                time("/health", site -> site.median(100, _ -> site.http("/health", "", "\"health\":\"true\""))),
                console("health", "", "{"),
                console("keys", "?prefix=" + base64(ALL), "\"keys\":" + size.keys),
                console("search", "?text=" + base64("missing"), "\"examined\":"),
                console("leases", "", "\"total\":0"),
                console("locks", "", "{"),
                console("history", "", "\"times\":"),
                time("undo a delete of up to 10,000 keys (etcd: with kvorumctl)", this::undo),
                time("compact, idle", site -> compact(site, false)).inMean(),
                time("compact under load", site -> compact(site, true)).inMean(),
                time("snapshot save", site -> millis(() -> save(site))).inMean(),
                time("snapshot status", StoreOperations::status).inMean(),
                time("defragment", this::defragment).inMean(),
                time("start after a kill", site -> restart(site, site.cluster()::kill))
                        .inMean(),
                time("start", site -> restart(site, site.cluster()::stop)).inMean(),
                time("snapshot restore", StoreOperations::restore).inMean(),
                time("start after a restore", this::startRestored).inMean(),
                time("add a member, until it serves", this::addMember).inMean(),
                time("backup: first snapshot (etcd: snapshot save)", StoreOperations::backUp),
                time("backup: restore (etcd: snapshot restore)", StoreOperations::restoreBackup),
                time("watches catch up, one for every tenth key", this::catchUp),
                time("delete a quarter", this::delete));
    }

    private Keys part(int number) {
        return new Keys(ALL + number + "/", size.keys / PARTS);
    }

    /** Writes the first keys of the first parts. */
    private void write(Site site, int parts, long keys) throws IOException, InterruptedException {
        try (Engine engine = site.engine(1)) {
            for (int number = 0; number < parts; number++) {
                var load = new FillLoad(
                        new Keys(part(number).prefix(), keys), new Values(size.valueBytes, number), 100, 0);
                engine.runAll(load, Plan.ofTotal(4, load.operations()));
            }
        }
        checkCount(site, ALL, size.keys);
    }

    static void checkCount(Site site, String prefix, long expected) throws InterruptedException {
        long count = site.client().sync().get(Get.prefix(prefix).countOnly()).count();
        check(count == expected, "the count of " + prefix, count + " instead of " + expected);
    }

    private static long revision(Site site) throws InterruptedException {
        return site.client().sync().get(Get.key("none")).revision();
    }

    static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private static double list(Site site, String prefix, long keys, Function<Listing, Future<Listing>> read)
            throws Exception {
        try (Engine engine = site.engine(1)) {
            var listing = new Listing(engine.links().all().getFirst(), prefix);
            double millis = millis(() -> Exchange.await(read.apply(listing), Site.LIMIT, "a list"));
            check(listing.keys() == keys, "a list", listing.keys() + " keys");
            return millis;
        }
    }

    private static double watch(Site site, long responses, Consumer<Watches> create) throws Exception {
        try (Engine engine = site.engine(10)) {
            var watches = new Watches(engine);
            return millis(() -> {
                create.accept(watches);
                watches.await(responses);
            });
        }
    }

    /** Each watch has missed one event with a small value. */
    private double catchUp(Site site) throws Exception {
        var keys = new Keys("missed/", Math.min(size.keys / 10, 100_000));
        long from = revision(site) + 1;
        try (Engine engine = site.engine(1)) {
            engine.fill(keys, new Values(16, 1));
        }
        return watch(site, 2 * keys.count(), watches -> watches.ofKeys(keys, (int) keys.count(), from));
    }

    private static double hash(Site site) throws Exception {
        long revision = revision(site);
        return millis(() -> {
            var hash = site.client().maintenance().hashKv(site.url(), 0).join();
            check(hash.revision() == revision, "hashkv", hash);
        });
    }

    private static Operation console(String page, String query, String expected) {
        String path = "/console/data/" + page + query;
        return time("console: " + page, site -> {
                    site.await("the console", () -> hasConsole(site));
                    return site.median(3, _ -> site.http(path, "", expected));
                })
                .alone();
    }

    /** It starts a moment after the member. */
    private static boolean hasConsole(Site site) {
        try {
            site.http("/console/data/session", "", "{");
            return true;
        } catch (IOException notYet) {
            return false;
        }
    }

    private double undo(Site site) throws Exception {
        String before = "--to-revision=" + revision(site);
        long deleted = site.client().sync().delete(Delete.prefix(UNDONE)).deleted();
        var words = List.of("undo", "--prefix", UNDONE, before, "--yes", "--endpoints=" + site.url());
        double millis = millis(() -> site.run(kvorumctl, "Undone: " + deleted, words));
        checkCount(site, ALL, size.keys);
        return millis;
    }

    /** Compacts after a tenth of the keys has been written again. The load is one client that puts without a pause. */
    private double compact(Site site, boolean loaded) throws Exception {
        write(site, 1, size.keys / 10);
        var client = site.client();
        long revision = revision(site);
        long start = Ticks.nanos();
        var ended = client.keyValue().compact(revision, true).thenApply(_ -> Ticks.nanos());
        while (loaded && !ended.isDone()) {
            client.sync().put("load", "v".repeat(256));
        }
        double millis = (ended.join() - start) / 1e6;
        var old = client.keyValue().get(Get.key("none").at(revision - 1));
        String result = old.handle((found, error) -> found + " " + error).join();
        check(result.contains("has been compacted"), "a read before the compaction", result);
        return millis;
    }

    private double defragment(Site site) throws Exception {
        double millis =
                millis(() -> site.client().maintenance().defragment(site.url()).join());
        checkCount(site, ALL, size.keys);
        return millis;
    }

    private static void save(Site site) throws IOException, InterruptedException {
        site.ctl("Snapshot saved", "snapshot", "save", site.file("snapshot").toString());
    }

    private static String snapshot(Site site) throws IOException, InterruptedException {
        if (!Files.exists(site.file("snapshot"))) {
            save(site);
        }
        return site.file("snapshot").toString();
    }

    private static double status(Site site) throws Exception {
        var words = List.of("snapshot", "status", "-w=json", snapshot(site));
        String expected = "\"revision\":" + revision(site) + ",";
        return millis(() -> site.run(site.program("utl"), expected, words));
    }

    private double restart(Site site, Site.Work stop) throws Exception {
        stop.run();
        double millis = site.start(List.of());
        checkCount(site, ALL, size.keys);
        return millis;
    }

    /** The member starts from the result in {@link #startRestored}. */
    private static double restore(Site site) throws Exception {
        return restore(site, "", "snapshot", "restore", snapshot(site));
    }

    private static double restore(Site site, String expected, String... command) throws Exception {
        Path restored = site.file("restored");
        Comparison.delete(restored);
        List<String> words = new ArrayList<>(List.of(command));
        words.addAll(site.cluster().identity(0, restored));
        double millis = millis(() -> site.run(site.program("utl"), expected, words));
        check(Files.isDirectory(restored.resolve("member")), "a restore", "no data");
        return millis;
    }

    private double startRestored(Site site) throws Exception {
        if (!Files.exists(site.file("restored"))) {
            restore(site);
        }
        return restart(site, () -> {
            site.cluster().kill();
            Comparison.delete(site.file("m1/data"));
            Files.move(site.file("restored"), site.file("m1/data"));
            Files.createFile(site.file("started restored"));
        });
    }

    /**
     * After a restore, the Raft log is empty, so both servers send a snapshot. etcd's learner often serves only after a
     * timeout of 7 s for its first proposal, so its time ends when it has applied the snapshot.
     */
    private double addMember(Site site) throws Exception {
        if (!Files.exists(site.file("started restored"))) {
            startRestored(site);
        }
        Seat free = Seat.free(1, Ticks.nanos()).getFirst();
        var seat = new Seat("learner", free.clientPort(), free.peerPort());
        long start = Ticks.nanos();
        long id = site.client()
                .cluster()
                .addLearner(List.of(seat.peerUrl()))
                .join()
                .id();
        try (ServerProcess learner = site.cluster().join(seat);
                Links links = Links.open(List.of(learner.address()), 1)) {
            site.await("the snapshot", () -> learner.hasLogged("applied snapshot") || !learner.isAlive());
            long applied = Ticks.nanos();
            var count = new Listing(links.all().getFirst(), ALL).localCount();
            Exchange.await(CompletableFuture.anyOf(count, learner.ended()), Site.LIMIT, "a read on the learner");
            long served = Ticks.nanos();
            check(count.getNow(0L) == size.keys, "the learner", learner.logTail());
            return ((site.isEtcd() ? applied : served) - start) / 1e6;
        } finally {
            site.client().cluster().remove(id).join();
            Comparison.delete(site.file(seat.name()));
        }
    }

    /** Kvorum's time begins when the member serves. */
    private static double backUp(Site site) throws Exception {
        if (site.isEtcd()) {
            return millis(() -> save(site));
        }
        site.cluster().stop();
        site.start(List.of("--backup-to=" + backup(site)));
        return millis(() -> site.awaitLog("saved a snapshot to the backup"));
    }

    private static String backup(Site site) {
        return "file://" + site.file("backup").toAbsolutePath();
    }

    private static double restoreBackup(Site site) throws Exception {
        if (site.isEtcd()) {
            return restore(site);
        }
        if (!Files.exists(site.file("backup"))) {
            backUp(site);
        }
        return restore(
                site, "Restored revision " + revision(site) + " ", "restore", "--latest", "--from", backup(site));
    }

    private double delete(Site site) throws Exception {
        double millis = millis(() -> site.client().sync().delete(Delete.prefix(QUARTER)));
        checkCount(site, ALL, size.keys - part(0).count());
        return millis;
    }
}
