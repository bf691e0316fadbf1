// SPDX-License-Identifier: Apache-2.0
package org.kvorum.junit;

import java.net.URI;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.kvorum.embed.KvorumConfig;
import org.kvorum.embed.KvorumServer;

/**
 * A member of a test cluster. Its name and its endpoint stay the same when it is stopped and started. Not thread-safe.
 */
public final class TestMember {
    private final TestDirectory directory;
    private KvorumConfig config;
    private @Nullable KvorumServer server;
    private @Nullable URI endpoint;

    TestMember(KvorumConfig config, TestDirectory directory) {
        this.config = config;
        this.directory = directory;
    }

    /** Returns its name. */
    public String name() {
        return config.flags().getOrDefault("name", "");
    }

    /** Returns its client URL, as in {@code http://127.0.0.1:39321}. */
    public URI endpoint() {
        if (endpoint == null) {
            throw new IllegalStateException("member " + name() + " has never been started");
        }
        return endpoint;
    }

    /** Returns its data directory. */
    public Path dataDirectory() {
        return directory.of(name());
    }

    /** Returns whether it is running. */
    public boolean isRunning() {
        return server != null;
    }

    /** Returns whether it is running and is the leader. */
    public boolean isLeader() {
        return server != null && server.isLeader();
    }

    /** Returns the server. The member must be running. */
    public KvorumServer server() {
        if (server == null) {
            throw new IllegalStateException("member " + name() + " is not running");
        }
        return server;
    }

    /**
     * Stops it gracefully. If it is the leader, it transfers leadership before this method returns. Does nothing if it
     * is not running.
     */
    public void stop() {
        if (server != null) {
            server.close();
            server = null;
        }
    }

    /**
     * Kills it, as if its process had crashed; the other members must detect the failure. Does nothing if it is not
     * running.
     */
    public void kill() {
        if (server != null) {
            server.kill();
            server = null;
        }
    }

    /** Starts it with the same data and ports, and waits until it serves clients. Does nothing if it is running. */
    public void start() {
        launch();
        awaitReady();
    }

    /** Stops it gracefully, and starts it again. */
    public void restart() {
        stop();
        start();
    }

    void launch() {
        if (server == null) {
            server = KvorumServer.launch(config);
        }
    }

    void awaitReady() {
        try {
            var ready = server().awaitReady();
            // keep the chosen ports for the next start
            config = ready.config();
            endpoint = ready.clientEndpoint();
        } catch (RuntimeException e) {
            server = null;
            throw e;
        }
    }
}
