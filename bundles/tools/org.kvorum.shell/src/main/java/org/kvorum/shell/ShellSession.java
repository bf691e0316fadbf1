// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.io.FilterInputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.apache.felix.service.command.CommandProcessor;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Function;
import org.apache.felix.service.threadio.ThreadIO;
import org.jspecify.annotations.Nullable;
import org.kvorum.cli.shell.ShellConnection;

/**
 * A session of Kvorum's own shell. Gogo runs the commands, with pipes and redirections. This class adds the help, plain
 * errors, and the words of Kvorum's commands as they were typed. Only {@link #interrupt} is for other threads.
 */
final class ShellSession implements ShellConnection {
    private static final int INTERRUPTED = 130;

    static final Set<String> ENDS = Set.of("exit", "quit");

    private final CommandProcessor processor;
    private final InputStream in;
    private final PrintStream out;
    private final PrintStream errors;
    private final String greeting;
    private final Candidates completer;

    private final ScriptLimit limit;
    private volatile CommandSession gogo;
    private volatile boolean interrupted;

    /** Whether a command of this line has printed an error, for example in the middle of a pipe. */
    private volatile boolean failed;

    /** Opens a session. */
    ShellSession(
            CommandProcessor processor,
            @Nullable ThreadIO streams,
            ShellUser user,
            String greeting,
            Candidates completer,
            ScriptLimit limit) {
        this.limit = limit;
        this.greeting = greeting;
        this.completer = completer;
        this.errors = new PrintStream(user.streams().errors(), true, StandardCharsets.UTF_8);
        this.processor = processor;
        // Gogo uses channels, which close their streams when a command is interrupted
        this.in = new FilterInputStream(user.streams().input()) {
            @Override
            public void close() {}
        };
        this.out = new PrintStream(user.streams().output(), true, StandardCharsets.UTF_8) {
            @Override
            public void close() {}
        };
        this.gogo = create();
        put("SCOPE", KvorumCommands.SCOPE + "felix:gogo:*");
        put("help", (Function) ShellHelp::run);
        put(KvorumCommands.PASSWORDS, new KvorumCommands.Passwords(user.passwords()));
        put(StatementRunner.NAME, new StatementRunner(limit, streams));
        put("source", (Function) StatementRunner::source);
        // the runner decides what goes into a pipe
        put(".FormatPipe", false);
    }

    private CommandSession create() {
        var session = processor.createSession(in, out, new PrintStream(errors, true, StandardCharsets.UTF_8) {
            // Gogo prints the failure of a command in the middle of a pipe.
            @Override
            public void write(byte[] bytes, int offset, int length) {
                if (interrupted) {
                    // only errors caused by the interrupt
                    return;
                }
                var text = ErrorFormatter.ofPrinted(new String(bytes, offset, length, StandardCharsets.UTF_8));
                if (text.startsWith(ErrorFormatter.ERROR)) {
                    failed = true;
                }
                var plain = text.getBytes(StandardCharsets.UTF_8);
                super.write(plain, 0, plain.length);
            }

            @Override
            public void close() {}
        });
        session.setJobListener(limit);
        return session;
    }

    /** Sets a variable. One that is a {@link Function} is a command of this session only. */
    void put(String name, Object value) {
        gogo.put(name, value);
    }

    @Override
    public String greeting() {
        return greeting;
    }

    @Override
    public List<String> candidates(List<String> before, String begun) {
        var words = new ArrayList<>(completer.after(before, begun, KvorumCommands.selectedMember(gogo)));
        if (before.isEmpty()) {
            ShellHelp.ofPlugins(gogo)
                    .forEach(name -> words.addAll(List.of(name, name.substring(name.indexOf(':') + 1))));
        }
        return words;
    }

    @Override
    public int execute(String line, int columns) {
        if (ENDS.contains(line.strip())) {
            return ENDED;
        }
        put(KvorumCommands.COLUMNS, columns);
        failed = false;
        int code = 0;
        limit.reset();
        try {
            gogo.execute(Script.translate(line, "", name -> StatementRunner.isOwn(gogo, name)));
        } catch (Script.IncompleteException e) {
            return INCOMPLETE;
        } catch (InterruptedException e) {
            if (!interrupted) {
                code = INTERRUPTED;
                errors.println("This session is closing, because the shell bundle is stopping or restarting.");
                Thread.currentThread().interrupt();
            }
        } catch (Exception | LinkageError e) { // a command may throw anything; the user reads it
            if (!interrupted) {
                code = e instanceof ShellException failure ? failure.code() : 1;
                errors.println(ErrorFormatter.of(e));
            }
        }
        if (interrupted) {
            errors.println();
            renew();
            return INTERRUPTED;
        }
        return code == 0 && failed ? 1 : code;
    }

    /** Replaces Gogo's session, whose channels an interrupt may have closed. This ends its background jobs. */
    private void renew() {
        interrupted = false;
        var old = gogo;
        var next = create();
        for (var name : (Collection<?>) old.get(".variables")) {
            next.put(name.toString(), old.get(name.toString()));
        }
        gogo = next;
        old.close();
    }

    @Override
    public void interrupt() {
        // only the foreground job: the list of all jobs is not thread-safe
        var job = gogo.foregroundJob();
        if (job != null) {
            interrupted = true;
            job.interrupt();
        }
    }

    @Override
    public void close() {
        gogo.close();
    }
}
