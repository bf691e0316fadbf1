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
import org.apache.felix.service.command.Converter;
import org.apache.felix.service.command.Function;
import org.kvorum.cli.shell.ShellConnection;

/**
 * A session of Kvorum's own shell. Gogo runs the commands, with pipes and redirections. This class adds the help, plain
 * errors, and the words of Kvorum's commands as they were typed. Only {@link #interrupt} is for other threads.
 */
final class ShellSession implements ShellConnection {
    private static final int INTERRUPTED = 130;

    private static final Set<String> ENDS = Set.of("exit", "quit");
    private static final String TYPED = "kvorum.typed.";

    private final CommandProcessor processor;
    private final InputStream in;
    private final PrintStream out;
    private final PrintStream errors;
    private final String greeting;
    private final Candidates completer;

    private volatile CommandSession gogo;
    private volatile boolean interrupted;

    /** Whether a command of this line has printed an error, for example in the middle of a pipe. */
    private volatile boolean failed;

    /** Opens a session. */
    ShellSession(CommandProcessor processor, ShellUser user, String greeting, Candidates completer) {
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
        put("SCOPE", KvorumCommands.SCOPE + "felix:*");
        put("help", (Function) ShellHelp::run);
        put(KvorumCommands.PASSWORDS, new KvorumCommands.Passwords(user.passwords()));
        TextTools.addTo(this);
    }

    private CommandSession create() {
        return processor.createSession(in, out, new PrintStream(errors, true, StandardCharsets.UTF_8) {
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
        var names = new ArrayList<String>();
        try {
            var script = TypedLine.replace(line, this::isOwn, words -> {
                var name = TYPED + names.size();
                names.add(name);
                put(name, (Function) (session, _) -> call(session, words));
                return name;
            });
            var result = gogo.execute(script);
            if (result != null) {
                out.println(gogo.format(result, Converter.INSPECT).toString().stripTrailing());
            }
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

    private boolean isOwn(String word) {
        return gogo.get(ShellHelp.scoped(word)) instanceof Function;
    }

    private static Object call(CommandSession session, List<String> words) throws Exception {
        if (!(session.get(ShellHelp.scoped(words.get(0))) instanceof Function command)) {
            throw new ShellException("the bundle of the command " + words.get(0) + " has stopped");
        }
        return command.execute(session, new ArrayList<>(words.subList(1, words.size())));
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
