// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.kv;

import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Lines;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.ParsedWords;
import org.kvorum.cli.flags.WordReader;
import org.kvorum.proto.etcdserverpb.RequestOp;
import org.kvorum.proto.etcdserverpb.TxnRequest;

/**
 * Parses a transaction from standard input: conditions, operations if they hold, operations otherwise, each list with
 * an empty line at its end.
 */
final class TxnScript {
    private final Invocation call;
    private final Lines lines;

    TxnScript(Invocation call) {
        this.call = call;
        this.lines = new Lines(call.input());
    }

    TxnRequest read() {
        var request = TxnRequest.newBuilder();
        section("compares:", line -> request.addCompare(Comparison.parse(line)));
        section("success requests (get, put, del):", line -> request.addSuccess(operation(line)));
        section("failure requests (get, put, del):", line -> request.addFailure(operation(line)));
        return request.build();
    }

    private void section(String prompt, Consumer<String> reader) {
        if (call.values().is("interactive")) {
            call.output().print(prompt);
        }
        for (String line = line(); !line.isEmpty(); line = line()) {
            reader.accept(line);
        }
    }

    private String line() {
        Optional<String> line = lines.next();
        return line.orElseThrow(() -> new CommandFailure(
                        CommandFailure.INVALID_INPUT, "the input ends before the transaction is complete"))
                .strip();
    }

    private RequestOp operation(String line) {
        List<String> words = Lines.words(line);
        if (words.size() < 2) {
            throw invalid("invalid operation: " + line + " (KEY is missing)");
        }
        return operation(words.get(0), words.subList(1, words.size()), line);
    }

    private RequestOp operation(String subcommand, List<String> words, String line) {
        var operation = RequestOp.newBuilder();
        switch (subcommand) {
            case "get" -> {
                ParsedWords read = read(GetCommand.command(), words, line);
                operation.setRequestRange(GetCommand.request(read.arguments(), read.values()));
            }
            case "put" -> {
                ParsedWords read = read(PutCommand.command(), words, line);
                operation.setRequestPut(
                        PutCommand.request(read.arguments(), read.values(), InputStream.nullInputStream()));
            }
            case "del" -> {
                ParsedWords read = read(DelCommand.command(), words, line);
                operation.setRequestDeleteRange(DelCommand.request(call, read.arguments(), read.values()));
            }
            default -> throw invalid("invalid operation: " + line);
        }
        return operation.build();
    }

    private ParsedWords read(Subcommand command, List<String> words, String line) {
        ParsedWords read;
        try {
            read = new WordReader(command.flags()).read(words);
        } catch (CommandFailure wrong) {
            throw invalid("invalid operation: " + line + " (" + wrong.text() + ")");
        }
        call.refuseSurplus(read.arguments());
        return read;
    }

    private static CommandFailure invalid(String text) {
        return new CommandFailure(CommandFailure.INVALID_INPUT, text);
    }
}
