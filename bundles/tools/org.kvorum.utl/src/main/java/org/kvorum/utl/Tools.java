// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Objects;
import org.kvorum.api.assembly.PartMissingException;
import org.kvorum.api.assembly.PartSource;
import org.kvorum.api.backup.BackupFactory;
import org.kvorum.api.backup.BackupRepository;
import org.kvorum.api.env.DiskLockedException;
import org.kvorum.api.member.MemberFactory;
import org.kvorum.api.offline.OfflineMaintenance;
import org.kvorum.api.offline.OfflineTools;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.CommandHandler;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.reply.OutputFormat;
import org.kvorum.cli.reply.Reply;
import org.kvorum.cli.reply.Style;
import org.kvorum.text.FileFailure;

/** The parts that one command works with, and the output of its result. Not thread-safe. */
final class Tools {
    private static final Duration LOCK_RETRY_DELAY = Duration.ofMillis(100);

    private final Invocation call;
    private final OutputFormat format;
    private final PartSource parts;

    /** The body of a command. */
    interface Action {
        /** Returns the exit code. */
        int run(Invocation call, Tools tools) throws IOException;
    }

    /** Work on files that a member may still have locked. It may be retried. */
    interface Work<T> {
        T run() throws IOException;
    }

    /** Such work without a result. */
    interface Task {
        void run() throws IOException;
    }

    private Tools(Invocation call) throws IOException {
        this.call = call;
        this.format = OutputFormat.named(call.values().text("write-out"));
        var directories = new ArrayList<Path>();
        var home = System.getProperty("kvorum.home");
        if (home != null) {
            directories.add(Path.of(home, "plugins"));
        }
        if (call.values().isGiven("plugins-dir")) {
            directories.add(Path.of(call.values().text("plugins-dir")).toRealPath());
        }
        this.parts = new InstalledParts(directories);
    }

    /** Returns a handler that exits with a message and the exit code 1 if a file or a part fails. */
    static CommandHandler subcommand(Action action) {
        return call -> {
            try {
                return action.run(call, new Tools(call));
            } catch (IOException e) {
                throw new CommandFailure(CommandFailure.ERROR, text(e));
            } catch (UncheckedIOException e) {
                throw new CommandFailure(CommandFailure.ERROR, text(Objects.requireNonNull(e.getCause())));
            } catch (PartMissingException e) {
                throw new CommandFailure(CommandFailure.ERROR, String.valueOf(e.getMessage()));
            }
        };
    }

    /** Returns the message of a failure; for a missing file, that of etcdutl. */
    static String text(IOException failure) {
        return (failure instanceof NoSuchFileException ? "stat " : "") + FileFailure.text(failure);
    }

    OfflineTools offline() {
        return parts.part(MemberFactory.class).offline(parts);
    }

    OfflineMaintenance maintenance() {
        return parts.part(MemberFactory.class).offlineMaintenance(parts);
    }

    /** Like {@link #whenReleased}. */
    void runWhenReleased(Task task) throws IOException {
        whenReleased(() -> {
            task.run();
            return task;
        });
    }

    /** Does the work, and waits up to {@code --timeout} while a member uses the files. */
    <T> T whenReleased(Work<T> work) throws IOException {
        long timeout = call.values().duration("timeout").toNanos();
        long start = call.nanoTime();
        while (true) {
            try {
                return work.run();
            } catch (DiskLockedException e) {
                if ((timeout != 0 && timeout <= call.nanoTime() - start) || call.stop(LOCK_RETRY_DELAY)) {
                    throw new IOException("the data directory is in use; stop its member first: " + e.getMessage(), e);
                }
            }
        }
    }

    /** Opens the backup at a URL, with the keys in {@code --identity-file} if the command has that flag. */
    BackupRepository backup(String url) throws IOException {
        var flags = call.values();
        var identity = flags.knows("identity-file") ? flags.text("identity-file") : "";
        return parts.part(BackupFactory.class).read(url, identity, parts, offline());
    }

    /** Prints a reply in the format of {@code -w}. */
    void show(Reply reply) {
        format.show(reply, new Style(false, false, 0), call.output());
    }
}
