// SPDX-License-Identifier: Apache-2.0
package org.kvorum.leader;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.KvEntry;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.Put;
import org.kvorum.client.recipe.RecipeSupervisor;
import org.kvorum.client.recipe.Registration;
import org.kvorum.client.spi.ClientServices;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Announces this framework, and lists all that are announced. Also registers the condition {@code kvorum.connected}
 * while linearizable reads succeed.
 */
@Component(
        name = "org.kvorum.frameworks",
        service = {},
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = LiveFrameworks.Config.class)
@Capability(
        namespace = "osgi.service",
        attribute = "objectClass:List<String>=\"java.util.function.Supplier\"",
        effective = "active")
public final class LiveFrameworks {
    private static final Logger LOG = LoggerFactory.getLogger(LiveFrameworks.class);
    private static final String NAMES = "kvorum.frameworks";

    private final BundleContext context;
    private final Client client;

    private Connectivity connectivity;
    private RecipeSupervisor<?> own;
    private RecipeSupervisor<?> all;

    private volatile List<String> names = List.of();
    private volatile @Nullable Registration announcement;
    private volatile boolean closed;

    /** Guarded by this. */
    private @Nullable ServiceRegistration<?> service;

    /** The properties of the configuration. */
    @ObjectClassDefinition(name = "Kvorum live frameworks")
    public @interface Config {
        @AttributeDefinition(
                required = false,
                description = "The name of this framework; by default, that of its member, or its UUID")
        String name() default "";

        @AttributeDefinition(description = "The prefix of the keys")
        String prefix() default "osgi/frameworks/";

        @AttributeDefinition(description = "How long a crashed framework stays in the list")
        String ttl() default "10s";

        @AttributeDefinition(description = "After how long without a response this framework counts as disconnected")
        String timeout() default "3s";
    }

    /** Selects the client. */
    @Activate
    public LiveFrameworks(
            BundleContext context,
            @Reference(
                            name = "client",
                            cardinality = ReferenceCardinality.AT_LEAST_ONE,
                            policyOption = ReferencePolicyOption.GREEDY)
                    List<Client> clients) {
        this.context = context;
        this.client = ClientServices.only(clients);
    }

    @Activate
    void start(Config config) {
        if (config.prefix().isEmpty()) {
            throw new IllegalArgumentException("org.kvorum.frameworks needs a prefix");
        }
        var key = config.prefix() + context.getProperty(Constants.FRAMEWORK_UUID);
        var ttl = ClientServices.duration("ttl", config.ttl());
        var timeout = ClientServices.duration("timeout", config.timeout());
        var put = Put.of(key, config.name().isEmpty() ? defaultName(context) : config.name());
        own = RecipeSupervisor.register(client, put, ttl, LiveFrameworks::failed)
                .start(registration -> announcement = registration);
        all = RecipeSupervisor.follow(client, config.prefix(), this::changed, LiveFrameworks::failed);
        connectivity = new Connectivity(context, client, key, timeout);
    }

    /** Returns the name of the framework's first member, or else its UUID. */
    static String defaultName(BundleContext context) {
        return Objects.requireNonNullElse(
                context.getProperty("kvorum.config.name"), context.getProperty(Constants.FRAMEWORK_UUID));
    }

    private static void failed(KvorumException error) {
        LOG.atWarn().addKeyValue("error", error.getMessage()).log("cannot access the list of frameworks; retrying");
    }

    private synchronized void changed(List<KvEntry> entries) {
        var now = entries.stream().map(KvEntry::text).sorted().toList();
        if (closed || (service != null && now.equals(names))) {
            return;
        }
        names = now;
        if (Set.copyOf(now).size() < now.size()) {
            LOG.atWarn()
                    .addKeyValue("frameworks", now)
                    .log("several frameworks have the same name; unless one has just restarted, set the property name");
        }
        var properties =
                FrameworkUtil.<String, Object>asDictionary(Map.of(NAMES, now, "kvorum.frameworks.count", now.size()));
        if (service == null) {
            Supplier<List<String>> list = () -> names;
            service = context.registerService(Supplier.class, list, properties);
        } else {
            service.setProperties(properties);
        }
    }

    @Deactivate
    synchronized void close() {
        closed = true;
        connectivity.close();
        if (service != null) {
            service.unregister();
        }
        all.close();
        var last = announcement;
        if (last != null && !Tasks.await(last.release(), Tasks.RELEASE_TIMEOUT)) {
            LOG.atWarn().log("failed to leave the list of frameworks; this one stays in it for the TTL");
        }
        own.close();
    }
}
