// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.util.Locale;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.concurrent.Uninterruptible;

/** {@code storage}: shows the storage engine, and switches to another one. */
final class StorageCommand {
    static final String USAGE = "storage status | list | switch ENGINE";

    /** The timeout of a switch. Meanwhile {@code storage status} shows its progress. */
    private static final long SWITCH_SECONDS = 24 * 3600;

    private StorageCommand() {}

    static Rows run(KvorumMember member, Arguments words) {
        return switch (words.next("status")) {
            case "status" -> status(member);
            case "list" -> list(member);
            case "switch" -> {
                BlockingCalls.of(
                        member.maintenance().switchEngine(words.last("the name of an engine"), Caller.process()),
                        SWITCH_SECONDS);
                yield status(member);
            }
            default -> throw new ShellException(ShellHelp.misused("storage"));
        };
    }

    private static Rows status(KvorumMember member) {
        var state = Uninterruptible.call(member.maintenance()::storage);
        var progress = state.progress()
                .map(run -> String.format(
                        Locale.ROOT,
                        "to %s: %.0f %% (%d records)",
                        run.target(),
                        100 * run.fraction(),
                        run.recordsCopied()))
                .orElse("none");
        return new Rows("storage", "value")
                .add("engine", state.engine())
                .add("durable", state.durable())
                .add("bytes on disk", state.diskBytes())
                .add("db size", state.sizeBytes())
                .add("db size in use", state.sizeInUseBytes())
                .add("switch", progress);
    }

    private static Rows list(KvorumMember member) {
        var state = Uninterruptible.call(member.maintenance()::storage);
        var rows = new Rows("engine", "in use");
        state.engines().forEach(engine -> rows.add(engine, engine.equals(state.engine())));
        return rows;
    }
}
