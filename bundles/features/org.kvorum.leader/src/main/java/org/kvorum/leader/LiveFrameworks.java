// SPDX-License-Identifier: Apache-2.0
package org.kvorum.leader;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.Get;
import org.kvorum.api.client.KvEntry;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.Put;
import org.kvorum.client.recipe.RecipeSupervisor;
import org.kvorum.client.rpc.Errors;
import org.kvorum.client.rpc.SerialExecutor;
import org.kvorum.client.spi.ClientRuntime;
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
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

    private final BundleContext context;
    private final Client client;
    private final ClientRuntime runtime;
    private final String key;
    private final Duration timeout;
    private final ConditionService connected;
    private final Executor serial;
    private final RecipeSupervisor<?> own;
    private final RecipeSupervisor<?> all;

    private volatile List<String> names = List.of();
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

        @AttributeDefinition(min = "1", description = "How many seconds a crashed framework stays in the list")
        int ttl() default 10;

        @AttributeDefinition(
                min = "1",
                description = "After how many seconds without a response this framework counts as disconnected")
        int timeout() default 3;
    }

    /** Starts to announce and to probe. */
    @Activate
    public LiveFrameworks(BundleContext context, Config config, @Reference(name = "client") Client client) {
        if (config.prefix().isEmpty() || config.ttl() < 1 || config.timeout() < 1) {
            throw new IllegalArgumentException(
                    "org.kvorum.frameworks needs a prefix, and a ttl and a timeout of at least 1 second");
        }
        this.context = context;
        this.client = client;
        this.runtime = ClientRuntime.of(client);
        this.key = config.prefix() + context.getProperty(Constants.FRAMEWORK_UUID);
        this.timeout = Duration.ofSeconds(config.timeout());
        this.connected = new ConditionService(context, "kvorum.connected");
        this.serial = new SerialExecutor(runtime.scheduler().listeners());
        var put = Put.of(key, config.name().isEmpty() ? defaultName(context) : config.name());
        this.own = RecipeSupervisor.register(client, put, Duration.ofSeconds(config.ttl()), LiveFrameworks::failed)
                .start(registration -> {});
        this.all = RecipeSupervisor.follow(client, config.prefix(), this::changed, LiveFrameworks::failed);
        probe();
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
        var now = entries.stream().map(KvEntry::text).distinct().sorted().toList();
        if (closed || (service != null && now.equals(names))) {
            return;
        }
        names = now;
        var properties =
                FrameworkUtil.<String, Object>asDictionary(Map.of(NAMES, now, "kvorum.frameworks.count", now.size()));
        if (service == null) {
            Supplier<List<String>> list = () -> names;
            service = context.registerService(Supplier.class, list, properties);
        } else {
            service.setProperties(properties);
        }
    }

    private void probe() {
        if (closed || runtime.closed().isPresent()) {
            return;
        }
        var read = client.keyValue().get(Get.key(key).countOnly());
        var limit = runtime.schedule(timeout, () -> read.cancel(false));
        var unused = read.whenCompleteAsync(
                (result, failure) -> {
                    limit.cancel();
                    if (failure == null) {
                        connected.register(Map.of());
                    } else if (connected.withdraw()) {
                        LOG.atWarn()
                                .addKeyValue(
                                        "error",
                                        read.isCancelled()
                                                ? "no response"
                                                : Errors.of(failure).getMessage())
                                .log("this framework is not connected to a quorum");
                    }
                    runtime.schedule(PROBE_INTERVAL, this::probe);
                },
                serial);
    }

    @Deactivate
    synchronized void close() {
        closed = true;
        connected.close();
        if (service != null) {
            service.unregister();
        }
        all.close();
        own.close();
    }
}
