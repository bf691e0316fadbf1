// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.warmup;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.kvorum.api.env.Environment;
import org.kvorum.api.transport.TransportFactory;
import org.kvorum.config.MemberDefinitions;
import org.kvorum.launcher.framework.LifecycleListener;
import org.kvorum.launcher.framework.Readiness;
import org.kvorum.settings.Setting;
import org.osgi.framework.BundleContext;
import org.slf4j.LoggerFactory;

/**
 * A training run, from which the JDK learns what a member needs: members in an empty directory serve requests of each
 * common kind, and the process exits. {@code lib/create-caches.sh} starts it, and takes the cache that the JDK writes.
 *
 * <p>It has a single member, clusters and bulk reads, and repeats the common requests, so that the JVM records their
 * methods.
 *
 * <p>For {@code bin/kvorumctl}, the member only serves the training run of that command, in a child process.
 */
public final class TrainingRun implements LifecycleListener {
    /** No start waits for a training run, and it may have a low priority. */
    private static final int TIMEOUT_SECONDS = 600;

    private static final String SINGLE = "single";

    private final Path directory;
    private final Set<Integer> ports = new HashSet<>();
    private final URI singleUrl;
    private final List<String> command;

    /**
     * Creates a training run that has all its files in a directory.
     *
     * @param command the client to train instead of the member, or empty. Its further arguments are a URL without TLS,
     *     a URL with mutual TLS, and the files of a certificate, which is also the CA, and of its key
     */
    public TrainingRun(Path directory, List<String> command) throws IOException {
        this.command = command;
        this.directory = directory;
        this.singleUrl = freeUrl("http");
    }

    /** Returns the command line of the member that the process starts with. */
    public List<String> arguments() throws IOException {
        // for a client, the peer port creates the certificate
        var flags = flags(SINGLE, singleUrl, freeUrl(command.isEmpty() ? "http" : "https"));
        // do not use the operator's configurations, which may define more members
        flags.put(
                Setting.CONFIG_DIR.flag(),
                Files.createDirectories(directory.resolve("conf")).toString());
        return flags.entrySet().stream()
                .map(flag -> "--" + flag.getKey() + "=" + flag.getValue())
                .toList();
    }

    private Map<String, String> flags(String name, URI clientUrl, URI peerUrl) {
        var flags = new HashMap<String, String>();
        flags.put(Setting.NAME.flag(), name);
        flags.put(Setting.DATA_DIR.flag(), directory.resolve(name).toString());
        flags.put(Setting.LISTEN_CLIENT_URLS.flag(), clientUrl.toString());
        flags.put(Setting.ADVERTISE_CLIENT_URLS.flag(), clientUrl.toString());
        flags.put(Setting.LISTEN_PEER_URLS.flag(), peerUrl.toString());
        flags.put(Setting.INITIAL_ADVERTISE_PEER_URLS.flag(), peerUrl.toString());
        flags.put(Setting.INITIAL_CLUSTER.flag(), name + "=" + peerUrl);
        flags.put(Setting.AUTO_TLS.flag(), String.valueOf(clientUrl.getScheme().equals("https")));
        flags.put(
                Setting.PEER_AUTO_TLS.flag(), String.valueOf(peerUrl.getScheme().equals("https")));
        // an election on a busy machine would make requests fail
        flags.put(Setting.ELECTION_TIMEOUT.flag(), "5000");
        return flags;
    }

    private URI freeUrl(String scheme) throws IOException {
        while (true) {
            try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                if (ports.add(socket.getLocalPort())) {
                    return URI.create(scheme + "://127.0.0.1:" + socket.getLocalPort());
                }
            }
        }
    }

    /** Stops the process if the training run does not end in time. */
    public void watch() {
        var watchdog = new Thread(
                () -> {
                    try {
                        new CountDownLatch(1).await(TIMEOUT_SECONDS, TimeUnit.SECONDS);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                    fail(new IOException("not finished after " + TIMEOUT_SECONDS + " seconds"));
                },
                "kvorum-training");
        watchdog.setDaemon(true);
        watchdog.start();
    }

    private static void fail(Exception reason) {
        LoggerFactory.getLogger(TrainingRun.class).error("the training run has failed", reason);
        Runtime.getRuntime().halt(1);
    }

    @Override
    public void beforePlatform(BundleContext context) {
        try {
            if (!command.isEmpty()) {
                Runtime.getRuntime().halt(runCommand(context));
            }
            var single = client(context, SINGLE, singleUrl);
            single.putAndGet();
            single.updateWatchedKeys();
            single.createWatches();
            single.leases();
            single.http(TrainingClient.ROUNDS);
            single = restart(context, "http");
            single.get();
            single.largeValues();
            cluster(context, "http");
            cluster(context, "https");
            var secure = restart(context, "https");
            secure.get();
            secure.http(1);
        } catch (IOException | InterruptedException | RuntimeException e) {
            fail(e);
        }
    }

    /** Returns the exit code of the client. */
    private int runCommand(BundleContext context) throws IOException, InterruptedException {
        Readiness.await(context, SINGLE);
        members(context).withdraw(SINGLE);
        var urls = List.of(freeUrl("http").toString(), freeUrl("https").toString());
        var certificate = directory.resolve(SINGLE + "/fixtures/peer/cert.pem").toString();
        var key = directory.resolve(SINGLE + "/fixtures/peer/key.pem").toString();
        var flags = flags(SINGLE, URI.create(urls.get(0)), freeUrl("http"));
        flags.put(Setting.LISTEN_CLIENT_URLS.flag(), String.join(",", urls));
        flags.put(Setting.CERT_FILE.flag(), certificate);
        flags.put(Setting.KEY_FILE.flag(), key);
        flags.put(Setting.TRUSTED_CA_FILE.flag(), certificate);
        members(context).define(flags);
        Readiness.await(context, SINGLE);
        var words = new ArrayList<>(command);
        words.addAll(List.of(urls.get(0), urls.get(1), certificate, key));
        return new ProcessBuilder(words).inheritIO().start().waitFor();
    }

    private static MemberDefinitions members(BundleContext context) {
        return service(context, MemberDefinitions.class);
    }

    private static <T> T service(BundleContext context, Class<T> type) {
        return context.getService(context.getServiceReference(type));
    }

    private TrainingClient client(BundleContext context, String member, URI url) throws InterruptedException {
        // Send nothing before the member listens: another server may have taken the port.
        Readiness.await(context, member);
        return new TrainingClient(url).whenReady();
    }

    /** Sends requests to a leader and to a follower. */
    private void cluster(BundleContext context, String peerScheme) throws IOException, InterruptedException {
        var names = List.of(peerScheme + "1", peerScheme + "2");
        var clientUrls = List.of(freeUrl("http"), freeUrl("http"));
        var peerUrls = List.of(freeUrl(peerScheme), freeUrl(peerScheme));
        for (int i = 0; i < names.size(); i++) {
            var flags = flags(names.get(i), clientUrls.get(i), peerUrls.get(i));
            flags.put(
                    Setting.INITIAL_CLUSTER.flag(),
                    names.get(0) + "=" + peerUrls.get(0) + "," + names.get(1) + "=" + peerUrls.get(1));
            members(context).define(flags);
        }
        for (int i = 0; i < names.size(); i++) {
            client(context, names.get(i), clientUrls.get(i)).putAndGet();
        }
        if (peerScheme.equals("http")) {
            for (var url : clientUrls) {
                new TrainingClient(url).updateWatchedKeys();
            }
            new TrainingClient(clientUrls.get(0)).hugeValues();
            try (var peers = service(context, TransportFactory.class).openClient(service(context, Environment.class))) {
                new TrainingClient(peerUrls.get(0)).probe(peers);
            }
        }
        names.forEach(members(context)::withdraw);
    }

    private TrainingClient restart(BundleContext context, String scheme) throws IOException, InterruptedException {
        var url = freeUrl(scheme);
        members(context).withdraw(SINGLE);
        members(context).define(flags(SINGLE, url, freeUrl("http")));
        return client(context, SINGLE, url);
    }

    /** The cache should contain the classes of the platform bundles too. */
    @Override
    public boolean waitsForPlatform() {
        return true;
    }

    @Override
    public void ready() {
        System.exit(0);
    }
}
