// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.command;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.Execution;
import org.kvorum.cli.Values;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.flags.ParsedWords;
import org.kvorum.cli.reply.ConfirmationReply;
import org.kvorum.cli.reply.OutputFormat;
import org.kvorum.cli.reply.Reply;
import org.kvorum.cli.reply.Style;
import org.kvorum.cli.text.BufferedOutput;
import org.kvorum.cli.text.GoQuote;
import org.kvorum.text.GoDuration;

/** One run of a command: its arguments and flags, the streams and the connections. Not thread-safe. */
public final class Invocation implements AutoCloseable {
    private static final int REQUEST_BYTES_MAX = 2 * 1024 * 1024;

    private final String executable;
    private final Execution execution;
    private final ParsedWords words;
    private final List<String> raw;
    private final List<Flag> inherited;
    private final BufferedOutput output;
    private final BufferedOutput errors;
    private final ClientLog log;
    private Set<String> ownVariables = Set.of();
    private @Nullable Opened opened;

    /**
     * Creates a run.
     *
     * @param executable its name; empty for a shell
     * @param execution its environment
     * @param words the parsed flags and arguments
     * @param raw the words after the name of the command, not parsed
     * @param inherited the flags that environment variables may set
     */
    public Invocation(
            String executable, Execution execution, ParsedWords words, List<String> raw, List<Flag> inherited) {
        this.executable = executable;
        this.execution = execution;
        this.words = words;
        this.raw = List.copyOf(raw);
        this.inherited = List.copyOf(inherited);
        this.output = new BufferedOutput(execution.streams().output());
        this.errors = new BufferedOutput(execution.streams().errors());
        // A shell shows no log lines, since they repeat what the other lines say.
        var logged = isInShell() ? new BufferedOutput(OutputStream.nullOutputStream()) : errors;
        this.log = new ClientLog(logged, execution.host()::now, execution.host().isErrorTerminal());
    }

    /** The connections, and the flags after environment variables were applied. */
    private record Opened(BlockingClient client, Values values) {}

    public String executable() {
        return executable;
    }

    public List<Flag> inherited() {
        return inherited;
    }

    public List<String> arguments() {
        return words.arguments();
    }

    /** Fails if there are arguments. */
    public void refuseArguments() {
        requireAtMost(0);
    }

    /**
     * Returns the only argument, and fails if there is none or more than one.
     *
     * @param name its name in the usage
     */
    public String only(String name) {
        requireAtLeast(List.of(name));
        requireAtMost(1);
        return arguments().get(0);
    }

    /** Fails if there are fewer arguments than names. */
    public void requireAtLeast(List<String> names) {
        if (arguments().size() < names.size()) {
            throw CommandFailure.badArguments(names.get(arguments().size()) + " is missing");
        }
    }

    /** Fails if there are more arguments. */
    public void requireAtMost(int count) {
        if (arguments().size() > count) {
            throw CommandFailure.badArguments(
                    "unexpected argument " + GoQuote.quote(arguments().get(count)));
        }
    }

    /** Returns whether the command runs in a shell inside a member. */
    public boolean isInShell() {
        return executable.isEmpty();
    }

    /**
     * In a shell, fails if a command for keys has more than its two arguments. The executable ignores them, as etcdctl
     * does, and so stores only the first word of a value.
     */
    public void refuseSurplus(List<String> arguments) {
        if (isInShell() && arguments.size() > 2) {
            throw CommandFailure.badArguments("unexpected argument " + GoQuote.quote(arguments.get(2))
                    + "; put single quotes around a key or value that contains spaces");
        }
    }

    /** Returns the values of the command's own flags. */
    public Values values() {
        return words.values();
    }

    /** Returns the words after the name of the command, not parsed. */
    public List<String> raw() {
        return raw;
    }

    public Execution execution() {
        return execution;
    }

    public BufferedOutput output() {
        return output;
    }

    public BufferedOutput errors() {
        return errors;
    }

    public ClientLog log() {
        return log;
    }

    public InputStream input() {
        return execution.streams().input();
    }

    public Map<String, String> variables() {
        return execution.host().variables();
    }

    public long nanoTime() {
        return execution.host().nanoTime();
    }

    /** Returns the time since a value of {@link #nanoTime}, in Go's notation. */
    public String elapsed(long startNanos) {
        return GoDuration.format(Duration.ofNanos(nanoTime() - startNanos));
    }

    /** Returns whether the command was stopped or interrupted. */
    public boolean stopped() {
        return execution.stop().told() || Thread.currentThread().isInterrupted();
    }

    /** Waits; returns true immediately if the command is stopped. */
    public boolean stop(Duration time) {
        return execution.stop().await(time);
    }

    /**
     * Names environment variables that are not flags but belong to the command, so that there is no warning. Call
     * before {@link #client()}.
     */
    public void ownVariables(Set<String> names) {
        ownVariables = names;
    }

    /**
     * Returns the client. The first call reads the environment variables and checks the output format: like etcdctl,
     * after the arguments were checked.
     */
    public BlockingClient client() {
        return opened().client();
    }

    /**
     * Sends a request to any endpoint, and returns the response. Throws a {@link CommandFailure} if it fails, or if
     * {@code --command-timeout} expires.
     */
    public <A> A ask(ApiMethod method, Parser<A> parser, MessageLite request) {
        return client().ask(client().timeout(), CommandFailure.ERROR, "", method, parser, request);
    }

    /** Like {@link #ask}, for the requests that etcdctl sends without a timeout. */
    public <A> A askWithoutTimeout(ApiMethod method, Parser<A> parser, MessageLite request) {
        return client().askPatiently(CommandFailure.ERROR, method, parser, request);
    }

    /** Sends a request without a timeout, and shows the text as its result. Returns the exit code 0. */
    public int confirm(ApiMethod method, Parser<? extends Message> parser, MessageLite request, String text) {
        show(new ConfirmationReply(askWithoutTimeout(method, parser, request), text));
        return 0;
    }

    private Opened opened() {
        Opened there = opened;
        if (there == null) {
            Values values = new FlagVariables(inherited, ownVariables, log).apply(words.values(), variables());
            OutputFormat.named(values.text("write-out"));
            there = new Opened(open(values), values);
            opened = there;
        }
        return there;
    }

    private BlockingClient open(Values values) {
        return new BlockingClient(
                execution.connector().connect(values),
                values.duration("command-timeout"),
                requestBytesMax(values),
                log,
                execution.stop());
    }

    /**
     * Returns a client of another cluster; the caller closes it.
     *
     * @param change maps the flags for this cluster to those for the other
     */
    public BlockingClient others(UnaryOperator<Values> change) {
        Values own = opened().values();
        if (!own.knows("endpoints")) {
            throw new CommandFailure(
                    CommandFailure.BAD_FEATURE, "a shell inside a member cannot connect to other clusters");
        }
        return open(change.apply(own));
    }

    private static int requestBytesMax(Values values) {
        long given = values.knows("max-request-bytes") ? values.number("max-request-bytes") : 0;
        return given > 0 ? (int) Math.min(given, Integer.MAX_VALUE) : REQUEST_BYTES_MAX;
    }

    /** Returns the output format. */
    public OutputFormat format() {
        return OutputFormat.named(opened().values().text("write-out"));
    }

    /** Returns whether to print IDs and keys in hexadecimal. */
    public boolean hex() {
        return opened().values().is("hex");
    }

    /** Prints a reply in the output format. */
    public void show(Reply reply) {
        show(reply, false);
    }

    /** Prints a reply, with or without keys. */
    public void show(Reply reply, boolean valueOnly) {
        format().show(reply, new Style(hex(), valueOnly, execution.host().columns()), output);
        execution.host().shown(reply);
    }

    @Override
    public void close() {
        Opened there = opened;
        if (there != null) {
            there.client().close();
        }
    }
}
