// SPDX-License-Identifier: Apache-2.0
package org.kvorum.leader;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.Get;
import org.kvorum.api.client.KvEntry;
import org.kvorum.api.client.status.ElectionControl;
import org.kvorum.client.recipe.Election;
import org.kvorum.client.spi.ClientRuntime;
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
import org.slf4j.LoggerFactory;

/** Campaigns in one election, and registers the condition {@code kvorum.leader.NAME} while this framework leads. */
@Component(
        name = LeaderElection.PID,
        service = ElectionControl.class,
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = LeaderElection.Config.class, factory = true)
@Capability(
        namespace = "osgi.service",
        attribute = "objectClass:List<String>=\"org.osgi.service.condition.Condition\"",
        effective = "active")
public final class LeaderElection implements ElectionControl {
    static final String PID = "org.kvorum.leader";

    private static final Duration POLL = Duration.ofMillis(20);

    private final Client client;
    private final ServiceComponentRuntime scr;
    private final String name;
    private final String prefix;
    private String candidate;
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
        candidate = config.candidate().isEmpty() ? LiveFrameworks.defaultName(context) : config.candidate();
        var ttl = ClientServices.duration("ttl", config.ttl());
        var settings = new Campaign.Settings(new Election(client, prefix + name), name, candidate, ttl);
        var singletons = new Singletons(context, scr, Campaign.CONDITION + name);
        campaign = new Campaign(context, ClientRuntime.of(client).scheduler(), singletons, settings);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String role() {
        return campaign.role();
    }

    @Override
    public Standing standing(Duration timeout) {
        return standingOf(awaitQueue(queue -> true, timeout));
    }

    private static Standing standingOf(List<KvEntry> queue) {
        return queue.isEmpty()
                ? new Standing("", 0, 0)
                : new Standing(queue.get(0).text(), queue.get(0).createRevision(), queue.size());
    }

    @Override
    public String transfer(Duration timeout) {
        var before = standing(timeout);
        if (before.candidates() < 2) {
            throw new IllegalStateException("no successor campaigns; run 'elections' in the other frameworks");
        } else if (!campaign.resign(before.token())) {
            throw new IllegalStateException("this framework is not the leader; run the command in " + before.leader());
        }
        return standingOf(awaitQueue(queue -> standingOf(queue).token() > before.token(), timeout))
                .leader();
    }

    /** Reads the keys of the candidates, with the leader first, until they are as expected. */
    private List<KvEntry> awaitQueue(Predicate<List<KvEntry>> expected, Duration timeout) {
        var request = Get.prefix(prefix + name + "/").sorted(Get.SortBy.CREATE_REVISION, Get.Order.ASCENDING);
        var expired = new CompletableFuture<>().completeOnTimeout(true, timeout.toMillis(), TimeUnit.MILLISECONDS);
        do {
            var read = client.keyValue().get(request);
            if (!Tasks.await(read, timeout)) {
                var error = read.handle((result, failure) -> failure).getNow(null);
                read.cancel(false);
                throw new IllegalStateException(
                        error == null
                                ? "no response from a quorum"
                                : Futures.unwrap(error).getMessage());
            } else if (expected.test(read.join().entries())) {
                return read.join().entries();
            }
        } while (!Tasks.await(expired, POLL));
        throw new IllegalStateException("timed out in the state " + role());
    }

    /** Also waits for the deletion of the key, because the member may stop next. */
    @Deactivate
    void close() {
        campaign.close();
        try {
            awaitQueue(queue -> queue.stream().noneMatch(key -> key.text().equals(candidate)), Tasks.RELEASE_TIMEOUT);
        } catch (IllegalStateException e) {
            LoggerFactory.getLogger(LeaderElection.class)
                    .atWarn()
                    .addKeyValue("election", name)
                    .addKeyValue("error", e.getMessage())
                    .log("failed to leave the election; the successor may have to wait for the TTL");
        }
    }
}
