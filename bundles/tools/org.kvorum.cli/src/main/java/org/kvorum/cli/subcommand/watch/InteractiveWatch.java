// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.watch;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kvorum.admin.BlockingWatch;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.CommandHandler;
import org.kvorum.cli.command.ExternalCommand;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Lines;
import org.kvorum.cli.flags.ParsedWords;
import org.kvorum.cli.flags.WordReader;
import org.kvorum.cli.text.GoQuote;
import org.kvorum.proto.etcdserverpb.WatchCreateRequest;

/**
 * {@code watch -i}: each line of standard input starts a watch, or requests a progress notification from all of them.
 */
final class InteractiveWatch {
    private final Invocation call;
    private final WatchWords.Variables variables;
    private final List<BlockingWatch> streams = new ArrayList<>();
    private final Thread reader = Thread.currentThread();
    private @Nullable CommandFailure failure;
    private boolean over;

    InteractiveWatch(Invocation call, WatchWords.Variables variables) {
        this.call = call;
        this.variables = variables;
    }

    int run() {
        call.client();
        call.execution().stop().onStop(() -> end(new CommandFailure(CommandHandler.INTERRUPTED_BY_SIGNAL, "")));
        var lines = new Lines(call.input());
        try {
            for (Optional<String> line = lines.next(); line.isPresent(); line = lines.next()) {
                line(line.get(), Lines.words(line.get()));
            }
            throw new CommandFailure(CommandFailure.INVALID_INPUT, "end of input");
        } catch (CommandFailure end) {
            throw first(end);
        } finally {
            streams.forEach(BlockingWatch::close);
        }
    }

    /**
     * Returns the failure to report. If a watch has failed, it has interrupted the reading of the input, and its
     * failure counts.
     */
    private synchronized CommandFailure first(CommandFailure end) {
        over = true;
        if (failure == null) {
            return end;
        }
        // clear the flag: the interrupt was meant for the input, not for the caller of the command
        var _ = Thread.interrupted();
        return failure;
    }

    private void print(BlockingWatch stream, List<String> external) {
        try {
            new WatchPrinter(call, external).print(stream);
        } catch (CommandFailure failed) {
            end(failed);
        }
    }

    /** Interrupts the thread that reads the input. */
    private synchronized void end(CommandFailure failed) {
        if (!over && failure == null) {
            failure = failed;
            reader.interrupt();
        }
    }

    private void line(String line, List<String> words) {
        String subcommand = words.isEmpty() ? "" : words.get(0);
        switch (subcommand) {
            case "" -> complain("Invalid command: expected 'watch KEY' or 'progress'");
            case "watch" -> watch(line, words.subList(1, words.size()));
            case "progress" -> streams.forEach(BlockingWatch::requestProgress);
            default ->
                complain("Invalid command " + GoQuote.quote(subcommand) + ": expected 'watch KEY' or 'progress'");
        }
    }

    private void complain(String text) {
        call.errors().print(text);
    }

    private void watch(String line, List<String> raw) {
        if (raw.isEmpty() && variables.key().isEmpty()) {
            complain("Invalid command " + GoQuote.quote(line) + ": " + WatchWords.NO_KEY);
            return;
        }
        ParsedWords words = new WordReader(WatchCommand.FLAGS).read(raw);
        WatchWords keys = WatchWords.of(words.arguments(), raw, variables);
        if (words.arguments().isEmpty() && variables.key().isEmpty()) {
            throw CommandFailure.badArguments(WatchWords.NO_KEY);
        }
        ExternalCommand.check(keys.external(), call);
        WatchCreateRequest request;
        try {
            request = WatchCommand.request(keys.keys(), words.values());
        } catch (CommandFailure refused) {
            complain("Invalid command " + GoQuote.quote(line) + ": " + refused.text());
            return;
        }
        var stream = call.client().watch(request);
        streams.add(stream);
        var printer = new Thread(() -> print(stream, keys.external()), "watch");
        printer.setDaemon(true);
        printer.start();
    }
}
