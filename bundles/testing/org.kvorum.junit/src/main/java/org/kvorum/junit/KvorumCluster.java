// SPDX-License-Identifier: Apache-2.0
package org.kvorum.junit;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.Delete;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KvorumException;
import org.kvorum.concurrent.Futures;
import org.kvorum.embed.KvorumConfig;

/**
 * The cluster of a test, with one or more members. Not thread-safe.
 *
 * <p>A start, and the wait for a leader, may take 300 s. The system property {@code kvorum.junit.timeout} sets another
 * number of seconds.
 */
public final class KvorumCluster implements AutoCloseable {
    private static final long POLL_NANOS = 5_000_000;

    private final TestDirectory directory;
    private final List<TestMember> members;

    private KvorumCluster(TestDirectory directory, List<TestMember> members) {
        this.directory = directory;
        this.members = members;
    }

    /**
     * Starts a cluster and waits until all members serve clients.
     *
     * @throws org.kvorum.embed.KvorumServerException if it cannot start
     */
    public static KvorumCluster start(ClusterSettings settings) {
        return start(settings, TestDirectory.create());
    }

    static KvorumCluster start(ClusterSettings settings, TestDirectory directory) {
        try {
            return started(settings, directory);
        } catch (RuntimeException e) {
            directory.delete();
            throw e;
        }
    }

    private static KvorumCluster started(ClusterSettings settings, TestDirectory directory) {
        var configs = IntStream.rangeClosed(1, settings.members())
                .mapToObj(number -> config(settings, directory, "m" + number))
                .toList();
        var together = settings.members() == 1 ? configs : KvorumConfig.together(configs);
        var cluster = new KvorumCluster(
                directory,
                together.stream()
                        .map(config -> new TestMember(config, directory))
                        .toList());
        try {
            cluster.start();
            return cluster;
        } catch (RuntimeException e) {
            cluster.kill();
            throw e;
        }
    }

    private static KvorumConfig config(ClusterSettings settings, TestDirectory directory, String name) {
        var config = KvorumConfig.in(directory.of(name)).name(name).startTimeout(timeout());
        for (var flag : settings.flags().entrySet()) {
            config = config.flag(flag.getKey(), flag.getValue());
        }
        return config;
    }

    private static Duration timeout() {
        return Duration.ofSeconds(Long.getLong("kvorum.junit.timeout", 300));
    }

    /** Returns the members, in the order of their names {@code m1}, {@code m2}, …. */
    public List<TestMember> members() {
        return List.copyOf(members);
    }

    /** Returns the only member, or the first one. */
    public TestMember member() {
        return members.get(0);
    }

    /** Returns the client URL of the first member. */
    public URI endpoint() {
        return member().endpoint();
    }

    /** Returns the client URLs of all members, running or not. */
    public List<URI> endpoints() {
        return members.stream().map(TestMember::endpoint).toList();
    }

    /**
     * Returns the leader. Waits until all other running members follow it.
     *
     * @throws AssertionError if there is no leader in time
     */
    public TestMember leader() {
        for (long left = timeout().toNanos(); left > 0; left -= POLL_NANOS) {
            var running = members.stream().filter(TestMember::isRunning).toList();
            var leader = running.stream()
                    .filter(candidate -> running.stream()
                            .allMatch(member -> member.server().leaderId()
                                    == candidate.server().memberId()))
                    .findFirst();
            if (leader.isPresent()) {
                return leader.get();
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        throw new AssertionError("no leader: is a quorum of members running? " + runningNames());
    }

    /** Returns the running members except the leader, after waiting for a leader. */
    public List<TestMember> followers() {
        var leader = leader();
        return members.stream()
                .filter(member -> member.isRunning() && member != leader)
                .toList();
    }

    private List<String> runningNames() {
        return members.stream()
                .filter(TestMember::isRunning)
                .map(TestMember::name)
                .toList();
    }

    /** Starts all stopped members in parallel, and waits until they serve clients. */
    public void start() {
        var starting = new ArrayList<>(members);
        starting.removeIf(TestMember::isRunning);
        starting.forEach(TestMember::launch);
        starting.forEach(TestMember::awaitReady);
    }

    /** Stops all members gracefully. */
    public void stop() {
        members.forEach(TestMember::stop);
    }

    /** Kills all members, as if their processes had crashed. */
    public void kill() {
        members.forEach(TestMember::kill);
    }

    /** Stops all members and starts them again with the same data and ports. */
    public void restart() {
        stop();
        start();
    }

    /** Cleans up for the next test. */
    public void clean(CleanupMode cleaning) {
        switch (cleaning) {
            case NOTHING -> {}
            case KEYS -> {
                start();
                deleteKeysAndLeases();
            }
            case EVERYTHING -> {
                kill();
                members.forEach(member -> directory.deleteData(member.name()));
                start();
            }
        }
    }

    private void deleteKeysAndLeases() {
        try (var client = leader().server().client()) {
            // The write comes first: when it is applied, so is every earlier grant.
            client.keyValue().delete(Delete.prefix("")).join();
            client.leases().all().join().stream()
                    .map(lease -> client.leases().revoke(lease).exceptionally(KvorumCluster::ignoreExpired))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private static @Nullable Void ignoreExpired(Throwable failure) {
        if (Futures.unwrap(failure) instanceof KvorumException error && error.code() == ErrorCode.LEASE_NOT_FOUND) {
            return null;
        }
        throw new CompletionException(failure);
    }

    /** Stops all members and deletes their data. */
    @Override
    public void close() {
        try {
            kill();
        } finally {
            directory.delete();
        }
    }
}
