// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Stands for the kubelets of all nodes: starts and stops the processes of pods, and reports their readiness. Each new
 * pod gets a new address. It restarts no container: one that ends by itself fails the test. Not thread-safe.
 */
final class Kubelet {
    /** A running pod sees a changed config map only later. With a real kubelet, that can take a minute. */
    private static final Duration REFRESH = Duration.ofSeconds(5);

    private final ApiClient api;
    private final Path directory;
    private final Map<String, Running> running = new HashMap<>();
    private int lastAddress = 1;

    private static final class Running {
        final String name;
        final Sandbox sandbox;
        final Volumes volumes;
        final Process process;
        Instant refreshed = Instant.now();
        boolean ready;
        boolean stopping;

        Running(String name, Sandbox sandbox, Volumes volumes, Process process) {
            this.name = name;
            this.sandbox = sandbox;
            this.volumes = volumes;
            this.process = process;
        }
    }

    Kubelet(ApiClient api, Path directory) {
        this.api = api;
        this.directory = directory;
    }

    /** Does once what the pods need. */
    void sync() throws IOException, InterruptedException {
        for (var pod : api.get(ApiClient.CORE + "/pods").list("items")) {
            var known = running.get(pod.text("metadata.uid"));
            if (!pod.has("spec.nodeName")) {
                continue;
            }
            if (pod.has("metadata.deletionTimestamp")) {
                stop(pod, known);
            } else if (known == null) {
                start(pod);
            } else {
                watch(pod, known);
            }
        }
    }

    /** Returns the names of the pods that pass a probe now. */
    List<String> passing(String probe) throws IOException, InterruptedException {
        var names = new ArrayList<String>();
        for (var pod : running.values()) {
            if (pod.sandbox.passes(probe)) {
                names.add(pod.name);
            }
        }
        return names;
    }

    /** Returns what all pods of a name have logged. */
    String log(String name) {
        try {
            return Files.exists(logFile(name)) ? Files.readString(logFile(name), StandardCharsets.ISO_8859_1) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path logFile(String name) {
        return directory.resolve(name + ".log");
    }

    private void start(Json pod) throws IOException, InterruptedException {
        var name = pod.text("metadata.name");
        var address = "10.0.0." + ++lastAddress;
        var own = Files.createDirectory(directory.resolve("pod-" + address));
        var sandbox = new Sandbox(api, pod, own, address);
        var volumes = new Volumes(api, pod, own);
        var process = sandbox.start(volumes, logFile(name));
        running.put(pod.text("metadata.uid"), new Running(name, sandbox, volumes, process));
        api.patch(path(pod) + "/status", """
                {'status': {'phase': 'Running', 'podIP': '%1$s', 'podIPs': [{'ip': '%1$s'}]}}
                """.formatted(address));
    }

    private void watch(Json pod, Running known) throws IOException, InterruptedException {
        assertThat(known.process.isAlive())
                .as("the container of %s runs", known.name)
                .isTrue();
        if (known.refreshed.plus(REFRESH).isBefore(Instant.now())) {
            known.volumes.refresh();
            known.refreshed = Instant.now();
        }
        if (known.sandbox.passes("readinessProbe") != known.ready) {
            known.ready = !known.ready;
            api.patch(path(pod) + "/status", """
                    {'status': {'conditions': [{'type': 'Ready', 'status': '%s', 'lastTransitionTime': '%s'}]}}
                    """.formatted(known.ready ? "True" : "False", Instant.now()));
        }
    }

    private void stop(Json pod, @Nullable Running known) throws IOException, InterruptedException {
        if (known != null) {
            if (known.process.isAlive()) {
                if (!known.stopping) {
                    known.process.children().forEach(ProcessHandle::destroy);
                    known.stopping = true;
                }
                return;
            }
            known.sandbox.disconnect();
            running.remove(pod.text("metadata.uid"));
        }
        api.delete(path(pod) + "?gracePeriodSeconds=0");
    }

    private static String path(Json pod) {
        return ApiClient.CORE + "/pods/" + pod.text("metadata.name");
    }
}
