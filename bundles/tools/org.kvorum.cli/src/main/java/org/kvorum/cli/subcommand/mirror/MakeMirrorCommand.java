// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.mirror;

import static org.kvorum.cli.flags.Flag.flag;
import static org.kvorum.cli.flags.Flag.number;
import static org.kvorum.cli.flags.Flag.text;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.Stop;
import org.kvorum.cli.Values;
import org.kvorum.cli.command.BlockingClient;
import org.kvorum.cli.command.CommandHandler;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.flags.Kind;
import org.kvorum.cli.text.Utf8;

/** {@code make-mirror}: runs until it fails or is interrupted. */
public final class MakeMirrorCommand implements CommandHandler {
    private static final Duration BETWEEN_COUNTS = Duration.ofSeconds(30);
    /** Flags of the source that do not apply to the destination. */
    private static final Set<String> OF_SOURCE = Set.of(
            "endpoints",
            "cert",
            "key",
            "cacert",
            "insecure-transport",
            "insecure-skip-tls-verify",
            "discovery-srv",
            "discovery-srv-name",
            "user",
            "password",
            "auth-jwt-token");

    private final Duration betweenCounts;

    /**
     * Creates the command.
     *
     * @param betweenCounts the interval at which the number of keys is printed
     */
    MakeMirrorCommand(Duration betweenCounts) {
        this.betweenCounts = betweenCounts;
    }

    /** Returns the command. */
    public static Subcommand command() {
        return Subcommand.of(
                Manual.of("make-mirror", "DESTINATION", "Mirror keys to another cluster continuously")
                        .details("""
                                DESTINATION is an endpoint of the other cluster. Runs until interrupted, and prints every 30
                                seconds how many keys it has written.
                                """)
                        .examples("""
                                kvorumctl make-mirror backup.example:2379
                                kvorumctl make-mirror backup.example:2379 --prefix conf/ --dest-prefix site1/
                                """),
                new MakeMirrorCommand(BETWEEN_COUNTS),
                text("prefix", "", "mirror only keys with this prefix").taking("KEY"),
                text("dest-prefix", "", "replace --prefix with this prefix at the destination")
                        .taking("KEY"),
                flag("no-dest-prefix", "remove --prefix from the keys at the destination"),
                number("rev", 0, "start from this revision, without an initial copy")
                        .taking("REVISION"),
                Flag.of("max-txn-ops", Kind.COUNT, "128", "split transactions with more operations than this"),
                text("dest-user", "", "user at the destination").taking("NAME[:PASSWORD]"),
                text("dest-password", "", "password of --dest-user"),
                text("dest-cacert", "", "CA certificates that verify the destination's certificate")
                        .taking("FILE"),
                text("dest-cert", "", "TLS client certificate for the destination")
                        .taking("FILE"),
                text("dest-key", "", "private key of --dest-cert").taking("FILE"),
                Flag.of(
                        "dest-insecure-transport",
                        Kind.SWITCH,
                        "true",
                        "connect without TLS unless a flag or URL requires it"));
    }

    @Override
    public int run(Invocation call) {
        call.only("DESTINATION");
        var prefix = Utf8.bytes(call.values().text("prefix"));
        var replacement = Utf8.bytes(replacement(call.values()));
        try (BlockingClient destination = call.others(source -> destination(call, source))) {
            var mirror = new Mirror(call.client(), destination, prefix, replacement, opsMax(call.values()));
            call.client().cancelOnStop();
            destination.cancelOnStop();
            return run(call, mirror);
        }
    }

    private static String replacement(Values flags) {
        boolean toRoot = flags.is("no-dest-prefix");
        String other = flags.text("dest-prefix");
        if (toRoot && !other.isEmpty()) {
            throw CommandFailure.badArguments("--dest-prefix and --no-dest-prefix are mutually exclusive");
        }
        return toRoot || !other.isEmpty() ? other : flags.text("prefix");
    }

    private static int opsMax(Values flags) {
        long given = flags.number("max-txn-ops");
        return given > 0 ? (int) Math.min(given, Integer.MAX_VALUE) : Integer.MAX_VALUE;
    }

    private int run(Invocation call, Mirror mirror) {
        var over = new Stop();
        var muted = new AtomicReference<@Nullable CommandFailure>();
        var counter = new Thread(() -> count(call, mirror, over, muted::set), "mirrored");
        counter.setDaemon(true);
        counter.start();
        try {
            mirror.run(call, call.values().number("rev"));
        } catch (CommandFailure failure) {
            if (!call.stopped()) {
                throw failure;
            }
        } finally {
            over.tell();
        }
        var failure = muted.get();
        if (failure != null) {
            throw failure;
        }
        return INTERRUPTED_BY_SIGNAL;
    }

    /** Prints the total at intervals. Ends the mirror if the output is closed. */
    private void count(Invocation call, Mirror mirror, Stop over, Consumer<CommandFailure> muted) {
        try {
            while (!over.await(betweenCounts)) {
                call.output().print(Long.toString(mirror.total()));
            }
        } catch (CommandFailure mute) {
            muted.accept(mute);
            call.execution().stop().tell();
        }
    }

    /**
     * Returns the flags for the destination: timeouts and limits of the source, and endpoint, TLS and user of its own.
     */
    private static Values destination(Invocation call, Values source) {
        Values flags = call.values();
        Map<String, Object> all = new HashMap<>(source.all());
        all.putAll(Map.of(
                "endpoints", List.of(call.arguments().get(0)),
                "cert", flags.text("dest-cert"),
                "key", flags.text("dest-key"),
                "cacert", flags.text("dest-cacert"),
                "insecure-transport", flags.is("dest-insecure-transport"),
                "insecure-skip-tls-verify", false,
                "discovery-srv", ""));
        all.putAll(Map.of(
                "user", flags.text("dest-user"),
                "password", password(call, flags.text("dest-user"), flags.text("dest-password")),
                "auth-jwt-token", ""));
        Set<String> given = new HashSet<>(source.given());
        given.removeAll(OF_SOURCE);
        return new Values(all, given);
    }

    private static String password(Invocation call, String user, String given) {
        if (user.isEmpty() || user.contains(":") || !given.isEmpty()) {
            return given;
        }
        return call.execution()
                .host()
                .askPassword("Destination Password: ")
                .orElseThrow(
                        () -> new CommandFailure(
                                CommandFailure.ERROR,
                                "cannot read the password from standard input: use --dest-password, or --dest-user NAME:PASSWORD"));
    }
}
