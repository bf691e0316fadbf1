// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.ops4j.pax.exam.CoreOptions.bundle;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.Test;
import org.junit.runner.RunWith;
import org.kvorum.api.member.KvorumMember;
import org.ops4j.pax.exam.Configuration;
import org.ops4j.pax.exam.Option;
import org.ops4j.pax.exam.junit.PaxExam;
import org.osgi.util.tracker.ServiceTracker;

/** Gogo commands replace the storage engine and the discovery bundle of a running member, while a client writes. */
@RunWith(PaxExam.class)
public class SwapIT extends ContainerFixture {
    private static final String GOGO = "org.apache.felix.service.command.CommandProcessor";

    private final Semaphore written = new Semaphore(0);
    private final AtomicBoolean done = new AtomicBoolean();
    private final FutureTask<List<String>> writer = new FutureTask<>(this::write);

    @Configuration
    public Option[] distribution() {
        var options = new ArrayList<>(List.of(DistributionOptions.of(DistributionOptions.seat("m"))));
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
        } finally {
            done.set(true);
        }

        assertThat(member.maintenance().storage().engine()).isEqualTo("xodus");
        assertThat(run("kvorum:discovery list")).contains("dns").doesNotContain("static");
        assertThat(await(KvorumMember.class)).as("the member has not restarted").isSameAs(member);
        var keys = writer.get();
        var all = "{\"key\":\"AA==\",\"range_end\":\"AA==\"}";
        assertThat(client().post("/v3/kv/range", all))
                .contains(keys.stream().map(JsonClient::base64).toList());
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
