// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.io.FilterInputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.felix.service.command.CommandProcessor;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Converter;
import org.apache.felix.service.command.Function;

/**
 * A session of Kvorum's own shell. Gogo runs the commands, with pipes and redirections. This class adds the help, plain
 * errors, and the words of Kvorum's commands as they were typed. Only {@link #interrupt} is for other threads.
 */
final class ShellSession implements AutoCloseable {
    static final String PROMPT = "kvorum> ";

    private static final Set<String> ENDS = Set.of("exit", "quit");
    private static final String TYPED = "kvorum.typed.";

    private final CommandProcessor processor;
    private final InputStream in;
    private final PrintStream out;

    private volatile CommandSession gogo;
    private volatile boolean interrupted;

    ShellSession(CommandProcessor processor, InputStream in, OutputStream out) {
        this.processor = processor;
        // Gogo uses channels, which close their streams when a command is interrupted
        this.in = new FilterInputStream(in) {
            @Override
            public void close() {}
        };
        this.out = new PrintStream(out, true, StandardCharsets.UTF_8) {
            @Override
            public void close() {}
        };
        this.gogo = create();
        put("SCOPE", KvorumCommands.SCOPE + "felix:*");
        put("help", (Function) ShellHelp::run);
        TextTools.addTo(this);
    }

    private CommandSession create() {
        return processor.createSession(in, out, new PrintStream(out, true, StandardCharsets.UTF_8) {
            /** Gogo prints the failure of a command in the middle of a pipe. */
            @Override
            public void write(byte[] bytes, int offset, int length) {
                if (interrupted) {
                    // only errors caused by the interrupt
                    return;
                }
                var text = ErrorFormatter.ofPrinted(new String(bytes, offset, length, StandardCharsets.UTF_8));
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

    /** Lets commands ask for passwords. */
    void askPasswordsWith(UnaryOperator<String> reader) {
        put(KvorumCommands.PASSWORDS, new KvorumCommands.Passwords(reader));
    }

    void print(String line) {
        out.println(line);
    }

    /** Runs a line and prints its result or its error. Returns {@code false} if the line ends the session. */
    boolean execute(String line) {
        if (ENDS.contains(line.strip())) {
            return false;
        }
        var names = new ArrayList<String>();
        try {
            var script = TypedLine.replace(line, this::isOwn, words -> {
                var name = TYPED + names.size();
                names.add(name);
                put(name, (Function) (session, none) -> call(session, words));
                return name;
            });
            var result = gogo.execute(script);
            if (result != null) {
                print(gogo.format(result, Converter.INSPECT).toString().stripTrailing());
            }
        } catch (InterruptedException e) {
            if (!interrupted) {
                print("This session is closing, because the shell bundle is stopping or restarting.");
                Thread.currentThread().interrupt();
            }
        } catch (Exception | LinkageError e) { // a command may throw anything; the user reads it
            if (!interrupted) {
                print(ErrorFormatter.of(e));
            }
        }
        if (interrupted) {
            print("");
            renew();
        }
        return true;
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

    /** Interrupts the command that is running, if there is one. */
    void interrupt() {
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
