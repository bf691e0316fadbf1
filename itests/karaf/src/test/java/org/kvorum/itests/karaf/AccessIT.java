// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.karaf;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertThrows;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.junit.After;
import org.junit.Test;
import org.kvorum.itests.support.Await;
import org.kvorum.itests.support.FreePorts;

/**
 * Prepares Karaf for Java 25 as docs/extend/osgi.md says, and starts it by its own script, with all its default
 * features. The terminal, SSH and JMX must work, and must check the roles. Karaf stays in {@code target/access}.
 */
public class AccessIT {
    /** Only the role admin may run it. */
    private static final String COMMAND = "system:property protected";

    private static final String VALUE = "only-for-admins";

    private final Path directory = Path.of("target/access", UUID.randomUUID().toString());
    private final Path home = directory
            .resolve("apache-karaf-" + System.getProperty("karaf.version"))
            .toAbsolutePath();
    private final String password = UUID.randomUUID().toString();
    private final int[] ports = FreePorts.of(3);
    private final int sshPort = ports[0];
    private final int jmxPort = ports[1];
    private final List<Process> processes = new ArrayList<>();

    @After
    public void killAll() {
        processes.forEach(process -> kill(process.toHandle()));
    }

    @Test
    public void theTerminalSshAndJmxCheckTheRoles() throws Exception {
        prepare();
        var log = directory.resolve("terminal");
        var karaf = start(log, home, "exec sh bin/karaf");
        // The terminal opens before all commands are installed.
        Await.every(1000).atMost(FeaturesIT.TIMEOUT).until(() -> read(log), () -> {
            assertTrue(read(log), karaf.isAlive());
            karaf.getOutputStream().write((COMMAND + "\n").getBytes(ISO_8859_1));
            karaf.getOutputStream().flush();
            return read(log).contains(VALUE);
        });

        // The login modules may start after the SSH server.
        Await.every(1000).atMost(FeaturesIT.TIMEOUT).untilAsserted(() -> {
            var allowed = ssh("ada");
            assertTrue(allowed, allowed.contains(VALUE));
        });
        var refused = ssh("bob");
        assertTrue(refused, refused.contains("Command not found"));
        assertFalse(refused, refused.contains(VALUE));

        // JMX may start later still.
        Await.every(200)
                .atMost(FeaturesIT.TIMEOUT)
                .ignoring(failure -> failure instanceof IOException || failure instanceof SecurityException)
                .untilAsserted(() -> collectGarbage("ada"));
        var denied = assertThrows(SecurityException.class, () -> collectGarbage("bob"));
        assertEquals("Insufficient roles/credentials for operation", denied.getMessage());
    }

    private void prepare() throws Exception {
        Files.createDirectories(directory);
        run(directory, "\"$JAVA_HOME/bin/jar\" xf ../../karaf.zip");
        run(Path.of(System.getProperty("root")), Page.preparation().replace("/opt/karaf", "'" + home + "'"));
        append("system.properties", "protected=" + VALUE);
        append("users.properties", "ada=" + password + ",admin,manager,viewer,ssh", "bob=" + password + ",viewer,ssh");
        append("org.apache.karaf.shell.cfg", "sshHost=127.0.0.1", "sshPort=" + sshPort);
        append("org.apache.karaf.management.cfg", "rmiRegistryPort=" + jmxPort, "rmiServerPort=" + ports[2]);
        append(
                "org.ops4j.pax.url.mvn.cfg",
                "org.ops4j.pax.url.mvn.localRepository=" + System.getProperty("repository.local"),
                "org.ops4j.pax.url.mvn.timeout=60000");
    }

    private void append(String file, String... settings) throws IOException {
        Files.writeString(home.resolve("etc").resolve(file), "\n" + String.join("\n", settings) + "\n", APPEND);
    }

    private String ssh(String user) throws Exception {
        var log = directory.resolve(user);
        var client = "exec sh bin/client -h 127.0.0.1 -a %d -r 60 -u %s -p %s -- %s"
                .formatted(sshPort, user, password, COMMAND);
        start(log, home, client).waitFor();
        return read(log);
    }

    @SuppressWarnings("BanJNDI") // the registry is that of the Karaf which this test has started
    private void collectGarbage(String user) throws Exception {
        var url = new JMXServiceURL("service:jmx:rmi:///jndi/rmi://127.0.0.1:" + jmxPort + "/karaf-root");
        var login = Map.of(JMXConnector.CREDENTIALS, new String[] {user, password});
        try (var connector = JMXConnectorFactory.connect(url, login)) {
            connector.getMBeanServerConnection().invoke(new ObjectName("java.lang:type=Memory"), "gc", null, null);
        }
    }

    private void run(Path in, String lines) throws Exception {
        var log = directory.resolve("preparation");
        int status = start(log, in, lines).waitFor();
        assertEquals(read(log), 0, status);
    }

    private Process start(Path log, Path in, String lines) throws IOException {
        var builder = new ProcessBuilder("sh", "-ec", lines)
                .directory(in.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("EXTRA_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -Djava.rmi.server.hostname=127.0.0.1");
        builder.environment().remove("JAVA_OPTS");
        var process = builder.start();
        processes.add(process);
        return process;
    }

    private static String read(Path log) throws IOException {
        return Files.readString(log, ISO_8859_1);
    }

    /** Kills the children first, so that each parent can reap them. */
    private static void kill(ProcessHandle process) {
        process.children().forEach(AccessIT::kill);
        process.destroyForcibly();
        process.onExit().join();
    }
}
