// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.util.Locale;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.member.Member;

/** {@code storage}: shows the storage engine, and switches to another one. */
final class StorageVerb {
    static final String USAGE = "storage status | list | switch ENGINE";

    /** The timeout of a switch. Meanwhile {@code storage status} shows its progress. */
    private static final long SWITCH_SECONDS = 24 * 3600;

    private StorageVerb() {}

    static Rows run(Member member, Arguments words) {
        return switch (words.next("status")) {
            case "status" -> status(member);
            case "list" -> list(member);
            case "switch" -> {
                Answers.of(
                        member.maintenance().switchEngine(words.last("the name of an engine"), Caller.process()),
                        SWITCH_SECONDS);
                yield status(member);
            }
            default -> throw new ShellException(ShellHelp.misused("storage"));
        };
    }

    private static Rows status(Member member) {
        var state = member.maintenance().storage();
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

    private static Rows list(Member member) {
        var state = member.maintenance().storage();
        var rows = new Rows("engine", "in use");
        state.engines().forEach(engine -> rows.add(engine, engine.equals(state.engine())));
        return rows;
    }
}
