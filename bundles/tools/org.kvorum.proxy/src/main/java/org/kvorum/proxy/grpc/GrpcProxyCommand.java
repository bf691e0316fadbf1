// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.grpc;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Environment;
import org.kvorum.proxy.common.ClassPathServices;
import org.kvorum.proxy.common.SrvOptions;
import org.kvorum.sockets.ServiceManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code kvorum grpc-proxy start}. */
@Command(
        name = "start",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        abbreviateSynopsis = true,
        description = "Forwards the calls of clients to a cluster. Equal watches share one watch of the cluster,"
                + " and repeated serializable reads are answered from memory.")
public final class GrpcProxyCommand implements Callable<Integer> {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcProxyCommand.class);

    @Spec
    private @Nullable CommandSpec spec;

    @ArgGroup(validate = false, heading = "%nClients:%n")
    private ListenOptions clients = new ListenOptions();

    @ArgGroup(validate = false, heading = "%nCluster:%n")
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private SrvOptions discovery = new SrvOptions();

    @ArgGroup(validate = false, heading = "%nKeys and the list of proxies:%n")
    private ServiceOptions services = new ServiceOptions();

    /** Creates the command. */
    public GrpcProxyCommand() {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        var proxy = open();
        var end = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            proxy.close();
            end.countDown();
        }));
        ServiceManager.ready();
        end.await();
        return 0;
    }

    /**
     * Starts the proxy.
     *
     * @throws IOException if a file cannot be read
     */
    Proxy open() throws IOException {
        try {
            var keys = services.settings();
            var members = cluster.settings(discovery);
            var proxy = new Proxy(members, keys, clients.settings(), ClassPathServices.load(Environment.class));
            LOG.atInfo()
                    .addKeyValue("address", proxy.addresses().toString())
                    .addKeyValue("endpoints", members.endpoints())
                    .log("started gRPC proxy");
            return proxy;
        } catch (IllegalArgumentException e) {
            throw new CommandLine.ParameterException(
                    Objects.requireNonNull(spec).commandLine(), e.getMessage(), e);
        }
    }
}
