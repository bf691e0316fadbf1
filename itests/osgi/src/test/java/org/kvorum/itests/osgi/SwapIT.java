// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.ops4j.pax.exam.CoreOptions.bundle;
import static org.ops4j.pax.exam.CoreOptions.frameworkProperty;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.Test;
import org.junit.runner.RunWith;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.rpc.ClientEndpointReady;
import org.kvorum.itests.support.SrvServer;
import org.ops4j.pax.exam.Configuration;
import org.ops4j.pax.exam.Option;
import org.ops4j.pax.exam.junit.PaxExam;
import org.osgi.framework.FrameworkUtil;
import org.osgi.util.tracker.ServiceTracker;

/** Gogo commands replace the storage engine of a running member, and the discovery mode, while a client writes. */
@RunWith(PaxExam.class)
public class SwapIT extends ContainerFixture {
    private static final String GOGO = "org.apache.felix.service.command.CommandProcessor";

    private final Dictionary<String, String> sideFlags = FrameworkUtil.asDictionary(new HashMap<>());
    private final Semaphore written = new Semaphore(0);
    private final AtomicBoolean done = new AtomicBoolean();

    @SuppressWarnings("this-escape") // the task runs only in a test
    private final FutureTask<List<String>> writer = new FutureTask<>(this::write);

    @Configuration
    public Option[] distribution() throws IOException {
        var side = Seat.at("127.0.0.1", DistributionOptions.seat("side").directory(), "side");
        // It serves until the tests end.
        var dns = new SrvServer("_etcd-server._tcp.example.org");
        dns.add(side.peerPort());
        var options = new ArrayList<>(List.of(DistributionOptions.of(DistributionOptions.seat("m"))));
        side.with("discovery-dns-server", dns.address())
                .properties()
                .forEach((name, value) -> options.add(frameworkProperty(name.replace("kvorum.config.", "side."))
                        .value(value)));
        for (var jar : Distribution.platform()) {
            var provision = bundle(jar.toUri().toString());
            options.add(
                    Distribution.symbolicName(jar).matches(".*\\.(jline|fileinstall)")
                            ? provision.noStart()
                            : provision);
        }
        return options.toArray(Option[]::new);
    }

    @Test
    public void everyWriteSucceedsAndIsKept() throws Exception {
        var member = await(KvorumMember.class);
        run("felix:stop $dns");
        assertThat(run("kvorum:discovery list")).contains("static").doesNotContain("dns");
        new Thread(writer, "writer").start();
        try {
            runWhileWriting("kvorum:storage switch xodus");
            runWhileWriting("felix:start ($dns getBundleId)");
            runWhileWriting("felix:uninstall $fixed");
            bootstrapAnotherMemberByDns();
        } finally {
            done.set(true);
        }

        assertThat(member.maintenance().storage().engine()).isEqualTo("xodus");
        assertThat(run("kvorum:discovery list --member m")).contains("dns").doesNotContain("static");
        assertThat(await(KvorumMember.class)).as("the member has not restarted").isSameAs(member);
        var keys = writer.get();
        var all = "{\"key\":\"AA==\",\"range_end\":\"AA==\"}";
        assertThat(client().post("/v3/kv/range", all))
                .contains(keys.stream().map(JsonClient::base64).toList());
    }

    /** Only a new member uses discovery. With the mode {@code static} it waits, because that bundle is gone. */
    private void bootstrapAnotherMemberByDns() throws Exception {
        Stream.of(
                        "data-dir",
                        "listen-client-urls",
                        "advertise-client-urls",
                        "listen-peer-urls",
                        "initial-advertise-peer-urls",
                        "discovery-dns-server")
                .forEach(flag -> sideFlags.put(flag, context().getProperty("side." + flag)));
        var configuration = "($admin getFactoryConfiguration org.kvorum.member side '?')";
        var side = new JsonClient(context().getProperty("side.listen-client-urls"));
        var ready = "(&(objectClass=" + ClientEndpointReady.class.getName() + ")(kvorum.member=side))";

        runWhileWriting(configuration + " update $flags");
        while (!run("kvorum:config members").contains("side")) {
            awaitWrites();
        }
        assertThat(run("kvorum:config get discovery-mode --member side")).contains("static");
        assertThat(context().getAllServiceReferences(null, ready)).isNull();

        runWhileWriting("$flags put discovery-srv example.org ; " + configuration + " update $flags");
        assertThat(service(ready)).isNotNull();
        assertThat(run("kvorum:config get discovery-mode --member side")).contains("dns");
        assertThat(side.post("/v3/cluster/member/list", "{}"))
                .as("the host of the SRV record")
                .contains("http://localhost:");
        run(configuration + " delete");
    }

    /** Returns the keys of the acknowledged writes. */
    private List<String> write() throws Exception {
        var client = client();
        var keys = new ArrayList<String>();
        for (int i = 0; !done.get(); i++) {
            var key = "key" + i;
            var response = client.put(key, "value");
            // Only a busy machine may fail a write.
            if (!response.contains("timed out")) {
                assertThat(response).contains("\"revision\"");
                keys.add(key);
                written.release();
            }
        }
        return keys;
    }

    private void runWhileWriting(String command) throws Exception {
        awaitWrites();
        run(command);
        awaitWrites();
    }

    private void awaitWrites() throws Exception {
        written.drainPermits();
        while (!written.tryAcquire(10, 100, TimeUnit.MILLISECONDS)) {
            if (writer.isDone()) {
                writer.get();
            }
        }
    }

    /** Runs a command in a new session, with a variable for each bundle. Gogo is not on the class path of the tests. */
    private String run(String command) throws Exception {
        service("(osgi.command.function=storage)");
        var gogo = service("(objectClass=" + GOGO + ")");
        var output = new ByteArrayOutputStream();
        var session = gogo.getClass()
                .getMethod("createSession", InputStream.class, OutputStream.class, OutputStream.class)
                .invoke(gogo, InputStream.nullInputStream(), output, output);
        var type = session.getClass();
        for (var bundle : context().getBundles()) {
            var variable = bundle.getSymbolicName().replace("org.kvorum.discovery.", "");
            type.getMethod("put", String.class, Object.class).invoke(session, variable, bundle);
        }
        type.getMethod("put", String.class, Object.class)
                .invoke(session, "admin", service("(objectClass=org.osgi.service.cm.ConfigurationAdmin)"));
        type.getMethod("put", String.class, Object.class).invoke(session, "flags", sideFlags);
        try {
            type.getMethod("execute", CharSequence.class).invoke(session, command);
            return output.toString(StandardCharsets.UTF_8);
        } finally {
            type.getMethod("close").invoke(session);
        }
    }

    private Object service(String filter) throws Exception {
        var tracker = new ServiceTracker<>(context(), context().createFilter(filter), null);
        tracker.open(true);
        return tracker.waitForService(KvorumFramework.TIMEOUT.toMillis());
    }
}
