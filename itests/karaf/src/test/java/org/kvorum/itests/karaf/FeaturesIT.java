// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.karaf;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import javax.security.auth.Subject;
import org.apache.karaf.jaas.boot.principal.RolePrincipal;
import org.apache.karaf.shell.api.console.SessionFactory;
import org.junit.Test;
import org.junit.runner.RunWith;
import org.ops4j.pax.exam.Configuration;
import org.ops4j.pax.exam.Option;
import org.ops4j.pax.exam.junit.PaxExam;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.util.tracker.ServiceTracker;

/** Follows docs/extend/osgi.md in the shell of Karaf. No feature may disturb the bundles that run already. */
@RunWith(PaxExam.class)
public class FeaturesIT {
    static final Duration TIMEOUT = Duration.ofMinutes(4);

    private final List<String> stopped = new CopyOnWriteArrayList<>();

    @Configuration
    public Option[] karaf() throws IOException {
        return KarafOptions.all();
    }

    @Test
    public void membersRunWhileFeaturesComeAndGo() throws Exception {
        watchForStops();
        var steps = Page.blocks("karaf");
        assertEquals("blocks of commands in the page", 4, steps.size());

        run(steps.get(0));
        await(() -> get("2379", "/health"), "\"health\":\"true\"");
        assertFalse(shell("bundle:list -s").contains("org.kvorum.repair"));

        await(() -> run(steps.get(1)), Page.blocks("text").get(0));

        run(steps.get(2));
        await(() -> post("2379", "/v3/maintenance/status"), "\"raftTerm\":");
        await(() -> get("2379", "/console/"), "<title>");
        assertTrue(shell("bundle:list -s").lines().anyMatch(line -> line.matches(".*Active.*org.kvorum.client")));

        shell("feature:install kvorum-rocksdb");
        await(() -> shell("kvorum:storage list"), "rocksdb");
        shell("kvorum:storage switch rocksdb");
        await(() -> shell("kvorum:storage status"), "rocksdb");
        shell("feature:install kvorum-health");
        await(FeaturesIT::healthChecks, "[OK, OK, OK, OK]");

        var file = Path.of(System.getProperty("karaf.etc"), "org.kvorum.member-n1.cfg");
        Files.writeString(file, Page.blocks("properties").get(1) + "auto-repair=true\n");
        await(() -> get("22379", "/health"), "\"health\":\"true\"");
        await(() -> run(steps.get(3)), "localhost:" + System.getProperty("port.22379"));
        assertEquals(List.of(), stopped);

        Files.delete(file);
        await(() -> get("22379", "/health"), "refused");
        shell("feature:uninstall kvorum-client kvorum-console kvorum-tracing kvorum-repair");
        stopped.removeIf(name -> name.matches("org.kvorum.(console|tracing|repair)"));
        assertEquals(List.of(), stopped);
        await(() -> shell("kvorum:get greeting"), "hello");
    }

    @Test
    public void aClientNeedsNoNettyAndAMemberCanFollow() throws Exception {
        var first = Page.blocks("karaf").get(0).lines().toList();
        shell(first.get(0));
        shell("feature:install kvorum-client");
        assertFalse(shell("bundle:list -s -t 0").contains("io.netty"));
        Files.writeString(
                Path.of(System.getProperty("karaf.etc"), "org.kvorum.client-a.cfg"),
                "name=a\nendpoints=localhost:" + System.getProperty("port.2379") + "\n");
        await(FeaturesIT::client, "registered");
        if ((System.getProperty("os.name") + " " + System.getProperty("os.arch")).equals("Linux amd64")) {
            shell("feature:install kvorum-boringssl");
        }
        shell(first.get(1));
        await(() -> get("2379", "/health"), "\"health\":\"true\"");
        await(FeaturesIT::client, "registered");
    }

    private static String client() throws Exception {
        var found = context().getAllServiceReferences("org.kvorum.api.client.KvClient", "(kvorum.client=a)");
        return found == null ? "missing" : "registered";
    }

    /** Runs the checks with the tag {@code readyz}, and returns their statuses. */
    private static String healthChecks() throws Exception {
        var type = "org.apache.felix.hc.api.HealthCheck";
        var statuses = new ArrayList<Object>();
        for (var reference : context().getAllServiceReferences(type, "(hc.tags=readyz)")) {
            var execute = reference.getBundle().loadClass(type).getMethod("execute");
            var result = execute.invoke(context().getService(reference));
            statuses.add(result.getClass().getMethod("getStatus").invoke(result));
        }
        return statuses.toString();
    }

    private void watchForStops() {
        context().addBundleListener((SynchronousBundleListener) event -> {
            if (event.getType() == BundleEvent.STOPPING) {
                stopped.add(event.getBundle().getSymbolicName());
            }
        });
    }

    /** Runs the lines one after the other, and returns their output. */
    private static String run(String block) throws Exception {
        var output = new StringBuilder();
        for (var line : block.lines().toList()) {
            output.append(shell(line));
        }
        return output.toString();
    }

    /** Runs a line as the user of Karaf's terminal. */
    private static String shell(String line) throws Exception {
        var sessions = new ServiceTracker<>(context(), SessionFactory.class, null);
        sessions.open();
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        var roles = Set.of(new RolePrincipal("admin"), new RolePrincipal("manager"), new RolePrincipal("viewer"));
        Callable<Object> command = () -> {
            var factory = (SessionFactory) sessions.waitForService(TIMEOUT.toMillis());
            try (var session = factory.create(InputStream.nullInputStream(), out, out)) {
                return session.execute(line);
            }
        };
        var task = new FutureTask<>(() -> Subject.callAs(new Subject(true, roles, Set.of(), Set.of()), command));
        new Thread(task).start();
        try {
            var result = task.get();
            return bytes.toString(StandardCharsets.UTF_8) + (result == null ? "" : result);
        } finally {
            sessions.close();
        }
    }

    private static BundleContext context() {
        return FrameworkUtil.getBundle(FeaturesIT.class).getBundleContext();
    }

    private static String get(String port, String path) throws IOException {
        return ask("GET", port, path);
    }

    private static String post(String port, String path) throws IOException {
        return ask("POST", port, path);
    }

    private static String ask(String method, String port, String path) throws IOException {
        var url = "http://localhost:" + System.getProperty("port." + port) + path;
        var connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
        connection.setRequestMethod(method);
        try (var in = connection.getInputStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (ConnectException closed) {
            return "refused";
        }
    }

    /** Repeats an action until its response contains a text: components start after the installation has returned. */
    private static void await(Callable<String> action, String text) throws InterruptedException {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            Exception failure;
            try {
                var response = action.call();
                if (response.contains(text)) {
                    return;
                }
                failure = new IllegalStateException("the last answer was " + response);
            } catch (Exception e) {
                failure = e;
            }
            if (System.nanoTime() - end > 0) {
                throw new AssertionError("no answer with " + text + ": " + failure, failure);
            }
            Thread.sleep(100);
        }
    }
}
