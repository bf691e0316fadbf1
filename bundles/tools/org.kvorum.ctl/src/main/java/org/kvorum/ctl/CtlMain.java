// SPDX-License-Identifier: Apache-2.0
package org.kvorum.ctl;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.kvorum.cli.Commands;
import org.kvorum.cli.Execution;
import org.kvorum.cli.RawArguments;
import org.kvorum.cli.StandardStreams;

/** The entry point of kvorumctl. */
public final class CtlMain {
    private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");

    private CtlMain() {}

    /** Runs one command line and exits the process with its exit code. */
    public static void main(String[] words) throws IOException {
        // The client logs with SLF4J, which has no provider here and would say so on standard error.
        System.setProperty("slf4j.internal.verbosity", "ERROR");
        // allows the bundles to change the global state of the JVM
        System.setProperty("kvorum.standalone", "true");
        var cache = System.getProperty("kvorumctl.training");
        if (cache != null) {
            CtlTrainingRun.run(words[0]);
            if (cache.contains("tls")) {
                CtlTrainingRun.runWithTls(words[1], words[2], words[3]);
            }
            return;
        }
        var exit = new Exit();
        exit.with(run(List.of(words), standardStreams(), System.getenv(), exit));
    }

    static StandardStreams standardStreams() {
        // a channel, since a blocked read from it can be interrupted
        return new StandardStreams(
                Channels.newInputStream(new FileInputStream(FileDescriptor.in).getChannel()),
                new FileOutputStream(FileDescriptor.out),
                new FileOutputStream(FileDescriptor.err));
    }

    static int run(List<String> words, StandardStreams streams, Map<String, String> variables, Exit exit)
            throws IOException {
        var host = new ProcessHost(variables, streams);
        return Commands.ofExecutable("kvorumctl")
                .run(typed(words), new Execution(new FlagConnector(host, streams), streams, host, exit.stop()));
    }

    /** Returns the arguments as they were typed. Linux keeps the bytes that the JVM has replaced. */
    private static List<String> typed(List<String> words) throws IOException {
        return RawArguments.areIncomplete(words) && Files.exists(COMMAND_LINE)
                ? RawArguments.last(words.size(), Files.readAllBytes(COMMAND_LINE))
                : words;
    }
}
