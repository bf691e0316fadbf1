// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.kvorum.api.env.Environment;
import org.kvorum.api.env.MemoryBudget.Share;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.Values;
import org.kvorum.cli.command.Manual;
import org.kvorum.cli.command.Subcommand;
import org.kvorum.cli.flags.Flag;
import org.kvorum.proxy.common.ClassPathServices;
import org.kvorum.proxy.common.ProxyHandler;
import org.kvorum.proxy.common.SrvOptions;
import org.kvorum.sockets.ServiceManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code kvorum grpc-proxy start}. */
public final class GrpcProxyCommand {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcProxyCommand.class);

    private final Values flags;

    GrpcProxyCommand(Values flags) {
        this.flags = flags;
    }

    /** Returns the subcommand {@code start}. */
    public static Subcommand command() {
        var manual = Manual.of("start", "", "Run the proxy until it is stopped")
                .details("Forwards client requests to a cluster.\nIdentical watches are coalesced into one,\nand"
                        + " serializable reads are cached.")
                .examples("kvorum grpc-proxy start --endpoints host1:2379,host2:2379,host3:2379");
        var flags = Stream.of(ListenOptions.FLAGS, ClusterOptions.FLAGS, SrvOptions.FLAGS, ServiceOptions.FLAGS)
                .flatMap(List::stream)
                .toArray(Flag[]::new);
        return Subcommand.of(manual, ProxyHandler.of(values -> new GrpcProxyCommand(values).run()), flags);
    }

    private void run() throws IOException, InterruptedException {
        var proxy = open();
        var end = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            proxy.close();
            end.countDown();
        }));
        ServiceManager.ready();
        end.await();
    }

    /**
     * Starts the proxy.
     *
     * @throws IOException if a file cannot be read
     */
    Proxy open() throws IOException {
        try {
            var keys = new ServiceOptions(flags).settings();
            var environment = ClassPathServices.load(Environment.class);
            // The memory for connections could not take a larger response either.
            var members = new ClusterOptions(flags)
                    .settings(new SrvOptions(flags), environment.memory().bytes(Share.CONNECTIONS));
            var proxy = new Proxy(members, keys, new ListenOptions(flags).settings(), environment);
            LOG.atInfo()
                    .addKeyValue("address", proxy.addresses().toString())
                    .addKeyValue("endpoints", members.endpoints())
                    .log("started gRPC proxy");
            return proxy;
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(CommandFailure.ERROR, String.valueOf(e.getMessage()));
        }
    }
}
