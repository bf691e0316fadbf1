// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.shell;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.SocketChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.RawArguments;
import org.kvorum.cli.StandardStreams;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.command.Lines;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.shell.ShellConnection.ShellUser;
import org.kvorum.support.ShellSocket;
import org.kvorum.text.PortableFiles;

/** {@code shell}. */
public final class ShellCommand {
    private ShellCommand() {}

    /** Returns the command. */
    public static Subcommand command() {
        return Subcommand.of(
                Manual.of("shell", "", "Open the administration shell of a member on this host")
                        .details("""
                            Connects to a Unix socket in the data directory. The member needs --shell-socket,
                            which Kvorum's systemd units and container image set. Run it as root or as its user.
                            With -c, or with commands on standard input, it prints only their output, stops at the
                            first failure, and exits with its code. Type 'help' in the shell for its commands.
                            """)
                        .examples("""
                            kvorumctl shell
                            kvorumctl shell -c 'storage status --json'
                            kvorumctl shell --data-dir /var/lib/kvorum-m1 -c 'raft progress'
                            """),
                ShellCommand::run,
                Flag.text("command", "", "run this command and exit")
                        .taking("COMMAND")
                        .or('c'),
                Flag.text("data-dir", "", "data directory of the member (default: that of the only member)")
                        .taking("DIRECTORY"));
    }

    private static int run(Invocation call) {
        call.refuseArguments();
        for (var flag : call.inherited()) {
            if (call.values().isGiven(flag.name())) {
                throw CommandFailure.badArguments(
                        "shell does not take --" + flag.name() + "; it connects only to a member on this host");
            }
        }
        var host = call.execution().host();
        boolean single = call.values().isGiven("command");
        try (var socket = connect(call)) {
            if (host.isTerminal() && !single) {
                try (var terminal = new ShellTerminal(history(call))) {
                    terminal.serve(new SocketShell(socket, terminal.user()), "exits", () -> false);
                    return 0;
                }
            }
            var streams = call.execution().streams();
            var input = new BufferedInputStream(streams.input());
            var shell = new SocketShell(
                    socket,
                    new ShellUser(
                            new StandardStreams(input, streams.output(), streams.errors()),
                            // the lines of a script are no passwords
                            single ? host::askPassword : _ -> Optional.empty()));
            int code = single
                    ? shell.execute(call.values().text("command"), host.isTerminal() ? columns() : 0)
                    : script(shell, input);
            if (code == ShellConnection.INCOMPLETE) {
                throw new CommandFailure(CommandFailure.ERROR, "the input ends inside a block or a here document");
            }
            return Math.max(0, code);
        } catch (SocketShell.OutputException e) {
            throw CommandFailure.ofOutput(e);
        } catch (IOException e) {
            throw new CommandFailure(
                    CommandFailure.BAD_CONNECTION,
                    "the session has ended: "
                            + (e.getMessage() == null ? "the connection was closed" : e.getMessage()));
        }
    }

    private static SocketChannel connect(Invocation call) throws IOException {
        var directory =
                call.values().isGiven("data-dir") ? Path.of(call.values().text("data-dir")) : LocalShells.only();
        try {
            return ShellSocket.connect(directory);
        } catch (ShellSocket.UntrustedException e) {
            throw new CommandFailure(
                    CommandFailure.BAD_CONNECTION,
                    "refusing to use " + directory.resolve(ShellSocket.PATH) + ": " + e.getMessage());
        } catch (IOException e) {
            var reason = String.valueOf(e.getMessage());
            throw new CommandFailure(
                    CommandFailure.BAD_CONNECTION,
                    "cannot connect to " + directory.resolve(ShellSocket.PATH) + ": " + reason
                            + (reason.contains("Permission denied")
                                    ? "; run this as root or as the member's user"
                                    : "; check that a member with --shell-socket is running there"));
        }
    }

    private static int columns() throws IOException {
        try (var terminal = new ShellTerminal(Optional.empty())) {
            return terminal.columns();
        }
    }

    /** Returns a file that only the user can read, because the lines contain values. */
    private static Optional<Path> history(Invocation call) throws IOException {
        var home = Path.of(call.variables().getOrDefault("HOME", ""));
        if (!home.isAbsolute() || !Files.isWritable(home)) {
            return Optional.empty();
        }
        var directory = home.resolve(".kvorumctl");
        try {
            // JLine replaces the file from time to time, so the directory protects it
            Files.createDirectory(directory, PortableFiles.privateDirectory(directory));
        } catch (FileAlreadyExistsException e) {
            // from an earlier session
        }
        return Optional.of(directory.resolve("history")).filter(file -> Files.isWritable(directory));
    }

    private static int script(ShellConnection shell, InputStream input) throws IOException {
        int code = 0;
        var text = "";
        for (var line = Lines.bytes(input, Integer.MAX_VALUE);
                line.length > 0;
                line = Lines.bytes(input, Integer.MAX_VALUE)) {
            text = (code == 0 ? "" : text + "\n") + RawArguments.text(line).replaceFirst("\r?\n$", "");
            code = shell.execute(text, 0);
            if (code != 0 && code != ShellConnection.INCOMPLETE) {
                break;
            }
        }
        return code;
    }
}
