// SPDX-License-Identifier: Apache-2.0
package org.kvorum.sharedconfig;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.Get;
import org.kvorum.api.client.KvClient;
import org.kvorum.api.client.KvEntry;
import org.kvorum.api.client.KvorumException;
import org.kvorum.client.recipe.RecipeSupervisor;
import org.kvorum.client.rpc.SerialExecutor;
import org.kvorum.client.spi.ClientRuntime;
import org.kvorum.concurrent.Cancellable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationListener;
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
 * One subscription: makes the configurations of this framework follow the keys below a prefix. It changes and deletes
 * only configurations that it has created. They stay when the subscription or the cluster is gone.
 */
@Component(
        name = SharedConfigurations.PID,
        service = Supplier.class,
        immediate = true,
        property = "kvorum.status=sharedconfig",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = SharedConfigurations.Config.class, factory = true)
public final class SharedConfigurations implements Supplier<List<List<Object>>> {
    static final String PID = "org.kvorum.sharedconfig";

    private static final Logger LOG = LoggerFactory.getLogger(SharedConfigurations.class);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /**
     * Private properties: the PID of the subscription, and a key that has defined the configuration, with its cluster.
     */
    private static final String OWNER = ".kvorum.subscription",
            KEY = ".kvorum.key",
            CREATED = ".kvorum.create.revision",
            CLUSTER = ".kvorum.cluster.id";

    private final String subscription;

    private final Client client;
    private final @Nullable Object localCluster;
    private final ClientRuntime runtime;
    private final ConfigurationAdmin admin;
    private final ConfigurationKeys keys;
    private final RecipeSupervisor<?> cache;
    private final ServiceRegistration<?> localChanges;
    private final AtomicBoolean scheduled = new AtomicBoolean();

    /** The keys; {@code null} until they were read. */
    private volatile @Nullable List<KvEntry> entries;

    private volatile boolean closed;

    /** The result of the last pass: the applied PIDs, and the problems. */
    private volatile List<List<Object>> status = List.of();

    /** Applies the keys. The fields below belong to it. */
    private final Executor serial;

    private Cancellable retry = () -> {};
    private Map<String, String> reported = Map.of();

    private Map<String, Set<Long>> invalid = Map.of();
    private @Nullable Set<String> knownKeys;

    /** The PIDs whose deleted keys are not applied yet, with the invalid revisions that hold them back. */
    private final Map<String, Set<Long>> held = new HashMap<>();

    /**
     * What was written last, by PID. Configuration Admin cannot compare all values, and each update causes another
     * pass.
     */
    private final Map<String, Written> written = new HashMap<>();

    private record Written(List<KvEntry> keys, String cluster, long changeCount) {}

    /** The properties of a subscription. */
    @ObjectClassDefinition(name = "Kvorum shared configuration")
    public @interface Config {
        @AttributeDefinition(description = "The prefix of the keys; whoever can write there configures this framework")
        String prefix() default "";

        @AttributeDefinition(
                description = "The PIDs and factory PIDs that may be configured; * at the end matches any rest")
        String[] pids() default {};

        @AttributeDefinition(required = false, description = "The groups whose overrides apply; a later one wins")
        String[] groups() default {};

        @AttributeDefinition(
                required = false,
                description = "The node whose overrides apply; by default, the name of the member")
        String node() default "";
    }

    /** Starts to follow the keys. */
    @Activate
    public SharedConfigurations(
            BundleContext context,
            Config config,
            Map<String, Object> properties,
            @Reference(name = "client") Map.Entry<Map<String, Object>, Client> service,
            @Reference(name = "admin") ConfigurationAdmin admin) {
        var node = config.node().isEmpty()
                ? Objects.requireNonNullElse(context.getProperty("kvorum.config.name"), "")
                : config.node();
        this.keys = new ConfigurationKeys(config.prefix(), split(config.pids()), split(config.groups()), node);
        if (!keys.prefix().endsWith("/") || keys.allowed().isEmpty()) {
            throw new IllegalArgumentException(PID + " needs a prefix that ends with a slash, and the allow list pids");
        }
        this.subscription = String.valueOf(properties.get(Constants.SERVICE_PID));
        this.client = service.getValue();
        this.localCluster = service.getKey().get(KvClient.CLUSTER_ID);
        this.admin = admin;
        this.runtime = ClientRuntime.of(client);
        this.serial = new SerialExecutor(runtime.scheduler().listeners());
        // A local edit is reverted, and the deletion of a local configuration makes room for the shared one.
        ConfigurationListener listener = event -> {
            if (keys.allows(event.getPid())) {
                schedule();
            }
        };
        this.localChanges = context.registerService(ConfigurationListener.class, listener, null);
        this.cache = RecipeSupervisor.follow(
                client,
                keys.prefix(),
                now -> {
                    entries = now;
                    schedule();
                },
                error -> LOG.atWarn()
                        .addKeyValue("prefix", keys.prefix())
                        .addKeyValue("error", error.getMessage())
                        .log("cannot read the shared configurations; keeping the last ones"));
    }

    /** A {@code .cfg} file has only strings, so a list may be separated by commas. */
    private static List<String> split(String @Nullable [] values) {
        return Stream.ofNullable(values)
                .flatMap(Stream::of)
                .flatMap(value -> Stream.of(value.split(",", -1)))
                .map(String::strip)
                .filter(value -> !value.isEmpty())
                .toList();
    }

    private void schedule() {
        if (!scheduled.getAndSet(true)) {
            serial.execute(() -> {
                scheduled.set(false);
                var now = entries;
                if (now != null && !closed) {
                    apply(now);
                }
            });
        }
    }

    private void apply(List<KvEntry> now) {
        var desired = keys.read(now, invalid);
        var problems = new TreeMap<>(desired.problems());
        attempt(keys.prefix(), problems, () -> {
            var existing = new TreeMap<String, Configuration>();
            Stream.ofNullable(admin.listConfigurations(null))
                    .flatMap(Stream::of)
                    .forEach(each -> existing.put(each.getPid(), each));
            var own = new TreeMap<>(existing);
            own.values().removeIf(each -> !isOwn(each));
            holdBack(desired, now, own.values());
            desired.configurations().forEach((pid, definition) -> {
                if (existing.containsKey(pid) && !own.containsKey(pid)) {
                    problems.put(pid, "a local configuration or another subscription has this PID, and wins");
                } else if (!held.containsKey(pid)) {
                    attempt(pid, problems, () -> update(pid, definition));
                }
            });
            own.forEach((pid, old) -> {
                if (held.containsKey(pid)) {
                    problems.put(pid, "its key was deleted together with the write of an invalid key");
                } else if (keys.allows(pid)
                        && !desired.configurations().containsKey(pid)
                        && !desired.blocked().contains(pid)) {
                    attempt(pid, problems, () -> deleteIfObsolete(pid, old, problems));
                }
            });
        });
        problems.forEach((name, problem) -> {
            if (!problem.equals(reported.get(name)) && !closed) {
                LOG.atWarn()
                        .addKeyValue("name", name)
                        .addKeyValue("reason", problem)
                        .log("a shared configuration is not applied");
            }
        });
        reported = problems;
        var rows = new ArrayList<List<Object>>();
        problems.forEach((name, problem) -> rows.add(List.of(keys.prefix(), name, "not applied", problem)));
        desired.blocked()
                .forEach(pid -> rows.add(
                        List.of(keys.prefix(), pid, "not applied", "waits for the correction of an invalid key")));
        desired.configurations().forEach((pid, definition) -> {
            if (!problems.containsKey(pid) && written.containsKey(pid)) {
                rows.add(List.of(
                        keys.prefix(),
                        pid,
                        "applied",
                        String.join(", ", definition.properties().keySet())));
            }
        });
        status = List.copyOf(rows);
    }

    /**
     * Returns the rows for the shell command {@code sharedconfig}. They have the names of properties, but no values.
     */
    @Override
    public List<List<Object>> get() {
        return entries == null
                ? List.of(List.of(
                        keys.prefix(), "", "waiting", "the keys were not read yet; the last configurations stay"))
                : status;
    }

    private interface Step {
        void run() throws IOException, InvalidSyntaxException, InterruptedException;
    }

    /** A step that fails does not stop the others. It is retried in a later pass. */
    private void attempt(String name, Map<String, String> problems, Step step) {
        try {
            if (!closed) {
                step.run();
            }
        } catch (IOException | InvalidSyntaxException | RuntimeException e) {
            problems.put(name, "retrying after " + e);
            retry.cancel();
            if (runtime.closed().isEmpty()) {
                retry = runtime.schedule(RETRY_DELAY, this::schedule);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * A deletion has no key that shows its revision. So if a key has disappeared while an invalid one has appeared,
     * they count as one transaction.
     */
    private void holdBack(ConfigurationKeys.Desired desired, List<KvEntry> now, Collection<Configuration> own) {
        var fresh = new HashSet<>(desired.invalidRevisions());
        invalid.values().forEach(fresh::removeAll);
        invalid = desired.invalid();
        var present = now.stream().map(KvEntry::keyText).collect(Collectors.toSet());
        var before = knownKeys != null
                ? knownKeys
                : own.stream()
                        .map(each -> String.valueOf(each.getProperties().get(KEY)))
                        .toList();
        for (var key : before) {
            if (!present.contains(key)) {
                held.computeIfAbsent(key.substring(key.lastIndexOf('/') + 1), pid -> new HashSet<>())
                        .addAll(fresh);
            }
        }
        knownKeys = present;
        held.values().removeIf(revisions -> Collections.disjoint(revisions, desired.invalidRevisions()));
    }

    private boolean isOwn(Configuration configuration) {
        var properties = configuration.getProperties();
        return properties != null && subscription.equals(properties.get(OWNER));
    }

    private void deleteIfObsolete(String pid, Configuration old, Map<String, String> problems)
            throws IOException, InterruptedException {
        var key = Get.key(String.valueOf(old.getProperties().get(KEY))).keysOnly();
        if (client.sync().get(key).first().isPresent()) {
            problems.put(pid, "kept, because its key still exists; check the prefix, the groups and the node");
        } else if (!existed(
                key,
                Long.parseLong(String.valueOf(old.getProperties().get(CREATED))),
                old.getProperties().get(CLUSTER))) {
            problems.put(pid, "kept, because this cluster never had its key; delete it locally if it is obsolete");
            // A compaction will remove this evidence.
            var properties = old.getProperties();
            if (properties.remove(CLUSTER) != null) {
                old.update(properties);
            }
        } else if (!closed && isOwn(old)) {
            old.delete();
            written.remove(pid);
            LOG.atInfo().addKeyValue("pid", pid).log("deleted a shared configuration");
        }
    }

    /** A key is also missing in an empty, restored or wrong cluster. But there it is missing in the history too. */
    private boolean existed(Get key, long created, @Nullable Object cluster) throws InterruptedException {
        try {
            return client.sync()
                    .get(key.at(created))
                    .first()
                    .filter(entry -> entry.createRevision() == created)
                    .isPresent();
        } catch (KvorumException e) {
            if (e.code() != ErrorCode.COMPACTED && e.code() != ErrorCode.FUTURE_REVISION) {
                throw e;
            }
            return e.code() == ErrorCode.COMPACTED && clusterId().equals(cluster);
        }
    }

    private String clusterId() {
        return Long.toHexString(
                localCluster instanceof Long id ? id : runtime.history().clusterId());
    }

    private void update(String pid, ConfigurationKeys.Definition definition) throws IOException {
        var properties = new HashMap<>(definition.properties());
        properties.put(OWNER, subscription);
        properties.put(KEY, definition.source().keyText());
        var cluster = clusterId();
        properties.put(CLUSTER, cluster);
        properties.put(CREATED, definition.source().createRevision());
        int tilde = pid.indexOf('~');
        var configuration = tilde < 0
                ? admin.getConfiguration(pid, "?")
                : admin.getFactoryConfiguration(pid.substring(0, tilde), pid.substring(tilde + 1), "?");
        if (configuration.getProperties() == null
                || !new Written(definition.keys(), cluster, configuration.getChangeCount()).equals(written.get(pid))) {
            if (configuration.updateIfDifferent(FrameworkUtil.asDictionary(properties))) {
                LOG.atInfo().addKeyValue("pid", pid).log("applied a shared configuration");
            }
            written.put(pid, new Written(definition.keys(), cluster, configuration.getChangeCount()));
        }
    }

    @Deactivate
    void close() {
        closed = true;
        localChanges.unregister();
        cache.close();
    }
}
