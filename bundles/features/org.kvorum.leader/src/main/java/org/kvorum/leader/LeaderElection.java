// SPDX-License-Identifier: Apache-2.0
package org.kvorum.leader;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.Get;
import org.kvorum.api.client.KvEntry;
import org.kvorum.client.spi.ClientServices;
import org.kvorum.concurrent.Futures;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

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

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);

    private final Client client;
    private final ServiceComponentRuntime scr;
    private final String name;
    private final String prefix;
    private Campaign campaign;

    /** The properties of a configuration. */
    @ObjectClassDefinition(name = "Kvorum leader election")
    public @interface Config {
        @AttributeDefinition(
                required = false,
                description = "The name of the election; by default, the name of the configuration")
        String name() default "";

        @AttributeDefinition(description = "The prefix of the keys of all elections")
        String prefix() default "osgi/elections/";

        @AttributeDefinition(description = "The TTL of the lease: how long failover takes after a crash")
        String ttl() default "10s";

        @AttributeDefinition(
                required = false,
                description = "What others see as the leader; by default, the name of the framework")
        String candidate() default "";
    }

    /** Checks the configuration. */
    @Activate
    public LeaderElection(
            Config config,
            Map<String, Object> properties,
            @Reference(
                            name = "client",
                            cardinality = ReferenceCardinality.AT_LEAST_ONE,
                            policyOption = ReferencePolicyOption.GREEDY)
                    List<Client> clients,
            @Reference(name = "scr") ServiceComponentRuntime scr) {
        var pid = String.valueOf(properties.get(Constants.SERVICE_PID));
        this.name =
                config.name().isEmpty() && pid.startsWith(PID + "~") ? pid.substring(PID.length() + 1) : config.name();
        if (name.isEmpty() || name.startsWith(".") || name.contains("/")) {
            throw new IllegalArgumentException("the configuration " + pid
                    + " needs a name without a slash or a leading dot; name its file " + PID + "-NAME.cfg");
        }
        this.prefix = config.prefix();
        if (!prefix.isEmpty() && !prefix.endsWith("/")) {
            throw new IllegalArgumentException("the prefix " + prefix + " of " + pid + " must end with a slash");
        }
        this.client = ClientServices.only(clients);
        this.scr = scr;
    }

    @Activate
    void start(BundleContext context, Config config) {
        var candidate = config.candidate().isEmpty() ? LiveFrameworks.defaultName(context) : config.candidate();
        var ttl = ClientServices.duration("ttl", config.ttl());
        campaign = new Campaign(context, client, scr, new Campaign.Settings(prefix, name, candidate, ttl));
    }

    /** Returns the row for the shell command {@code elections}. Blocks for up to two seconds. */
    @Override
    public List<List<Object>> get() {
        var role = campaign.status();
        var read = client.keyValue()
                .get(Get.prefix(prefix + name + "/")
                        .sorted(Get.SortBy.CREATE_REVISION, Get.Order.ASCENDING)
                        .limit(1));
        try {
            var found = read.get(READ_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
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

    @Deactivate
    void close() {
        campaign.close();
    }
}
