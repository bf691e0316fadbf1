// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.history;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import org.kvorum.cli.Connections;
import org.kvorum.cli.Execution;
import org.kvorum.cli.MemberHost;
import org.kvorum.cli.StandardStreams;
import org.kvorum.cli.Undo;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.flags.FlagException;
import org.kvorum.cli.flags.GlobalFlags;
import org.kvorum.cli.flags.ParsedWords;
import org.kvorum.cli.flags.WordReader;
import org.kvorum.client.net.HttpGetResponse;
import org.kvorum.client.rpc.ChannelSource;
import org.kvorum.client.rpc.Credentials;
import org.kvorum.client.rpc.RpcClient;
import org.kvorum.client.rpc.Scheduler;

/** The connections of a command that has one channel, and neither a command line nor a terminal. */
record ChannelCall(RpcClient any) implements Connections {
    /** Returns a call with the default flags, whose output is dropped. The caller closes it. */
    static Invocation open(Undo.Means means) {
        var flags = GlobalFlags.ofShell();
        ParsedWords words;
        try {
            words = new WordReader(flags).read(List.of());
        } catch (FlagException e) {
            throw new AssertionError("there are no words", e);
        }
        var client = new RpcClient(ChannelSource.of(means.channel()), Credentials.NONE, Scheduler.system());
        var connections = new ChannelCall(client);
        var host = new MemberHost(means.environment(), prompt -> Optional.empty());
        var nowhere = OutputStream.nullOutputStream();
        var streams = new StandardStreams(InputStream.nullInputStream(), nowhere, nowhere);
        var call = new Invocation(
                "", new Execution(values -> connections, streams, host, means.stop()), words, List.of(), flags);
        call.client().cancelOnStop();
        return call;
    }

    @Override
    public List<String> endpoints() {
        return List.of("this member");
    }

    @Override
    public RpcClient to(String endpoint) {
        return any;
    }

    @Override
    public HttpGetResponse page(String endpoint, String path) throws IOException {
        throw new IOException("a channel has no pages");
    }

    @Override
    public void close() {
        any.scheduler().close();
    }
}
