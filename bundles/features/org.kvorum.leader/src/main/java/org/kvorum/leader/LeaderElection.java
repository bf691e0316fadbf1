// SPDX-License-Identifier: Apache-2.0
package org.kvorum.leader;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.Get;
import org.kvorum.api.client.HeldLock;
import org.kvorum.api.client.KvEntry;
import org.kvorum.client.recipe.Candidacy;
import org.kvorum.client.recipe.Election;
import org.kvorum.client.spi.ClientRuntime;
import org.kvorum.concurrent.Futures;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Campaigns in one election, and registers the condition {@code kvorum.leader.NAME} while this framework leads. */
@Component(
        name = LeaderElection.PID,
        service = Supplier.class,
        immediate = true,
        property = "kvorum.status=elections",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = LeaderElection.Config.class, factory = true)
@Capability(
        namespace = "osgi.service",
        attribute = "objectClass:List<String>=\"org.osgi.service.condition.Condition\"",
        effective = "active")
public final class LeaderElection implements Supplier<List<List<Object>>> {
    static final String PID = "org.kvorum.leader";

    private static final Logger LOG = LoggerFactory.getLogger(LeaderElection.class);
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(2);

    private final Client client;
    private final String name;
    private final String value;
    private final Duration ttl;
    private final ConditionService condition;

    /** Guarded by this. */
    private @Nullable Candidacy candidacy;

    private boolean closed;

    /** The properties of a configuration. */
    @ObjectClassDefinition(name = "Kvorum leader election")
    public @interface Config {
        @AttributeDefinition(
                required = false,
                description = "The name of the election; by default, the name of the configuration")
        String name() default "";

        @AttributeDefinition(
                min = "1",
                description = "The TTL of the lease in seconds: how long failover takes after a crash")
        int ttl() default 10;

        @AttributeDefinition(
                required = false,
                description = "What others see as the leader; by default, the name of the framework")
        String candidate() default "";
    }

    /** Starts to campaign. */
    @Activate
    public LeaderElection(
            BundleContext context,
            Config config,
            Map<String, Object> properties,
            @Reference(name = "client") Client client) {
        var pid = String.valueOf(properties.get(Constants.SERVICE_PID));
        this.name =
                config.name().isEmpty() && pid.startsWith(PID + "~") ? pid.substring(PID.length() + 1) : config.name();
        if (name.isEmpty() || config.ttl() < 1) {
            throw new IllegalArgumentException("the configuration " + pid
                    + " needs a name and a ttl of at least 1 second; name its file " + PID + "-NAME.cfg");
        }
        this.client = client;
        this.value = config.candidate().isEmpty() ? LiveFrameworks.defaultName(context) : config.candidate();
        this.ttl = Duration.ofSeconds(config.ttl());
        this.condition = new ConditionService(context, "kvorum.leader." + name);
        campaign();
    }

    private synchronized void campaign() {
        var runtime = ClientRuntime.of(client);
        if (closed || runtime.closed().isPresent()) {
            return;
        }
        candidacy = new Election(client, name).campaign(value, ttl, new Candidacy.Listener() {
            @Override
            public void elected(HeldLock leadership) {
                LOG.atInfo()
                        .addKeyValue("election", name)
                        .addKeyValue("token", leadership.revision())
                        .log("this framework is the leader");
                condition.register(Map.of(
                        "kvorum.leader.token",
                        leadership.revision(),
                        "kvorum.leader.key",
                        leadership.key().toStringUtf8()));
            }

            @Override
            public void deposed() {
                if (condition.withdraw()) {
                    LOG.atWarn().addKeyValue("election", name).log("this framework has lost its leadership");
                }
            }
        });
        // The client has logged the error. A missing permission may be granted later.
        var unused = candidacy.ended().thenRun(() -> runtime.schedule(ttl, this::campaign));
    }

    /** Returns the row for the shell command {@code elections}. Blocks for up to two seconds. */
    @Override
    public List<List<Object>> get() {
        var role = condition.isRegistered() ? "leader" : "candidate";
        var read = client.keyValue()
                .get(Get.prefix(name + "/")
                        .sorted(Get.SortBy.CREATE_REVISION, Get.Order.ASCENDING)
                        .limit(1));
        try {
            var found = read.get(RELEASE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            return List.of(List.of(
                    name,
                    found.first().map(KvEntry::text).orElse(""),
                    found.first().map(KvEntry::createRevision).orElse(0L),
                    found.count(),
                    role));
        } catch (ExecutionException e) {
            return List.of(
                    List.of(name, "?", "?", "?", "error: " + Futures.unwrap(e).getMessage()));
        } catch (TimeoutException e) {
            return List.of(List.of(name, "?", "?", "?", role + "; no response from a quorum"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return List.of();
        } finally {
            read.cancel(false);
        }
    }

    /** Deactivates the singletons first. Then waits for the release, because the member may stop next. */
    @Deactivate
    void close() throws InterruptedException {
        Candidacy last;
        synchronized (this) {
            closed = true;
            last = candidacy;
        }
        condition.close();
        try {
            if (last != null) {
                last.release().get(RELEASE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            }
        } catch (ExecutionException | TimeoutException e) {
            LOG.atWarn()
                    .addKeyValue("election", name)
                    .addKeyValue("error", Futures.unwrap(e).toString())
                    .log("failed to leave the election; the successor may have to wait for the TTL");
        }
    }
}
