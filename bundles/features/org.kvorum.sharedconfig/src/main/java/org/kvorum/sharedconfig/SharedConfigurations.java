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
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.KvEntry;
import org.kvorum.api.client.status.ProblemSource;
import org.kvorum.api.client.status.SubscriptionStatus;
import org.kvorum.client.rpc.SerialExecutor;
import org.kvorum.client.spi.ClientRuntime;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.hooks.service.EventListenerHook;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.SynchronousConfigurationListener;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One subscription: makes the configurations of this framework follow the keys below a prefix. It changes and deletes
 * only configurations that it has created. They stay when the subscription or the cluster is gone.
 */
@Component(
        name = SharedConfigurations.PID,
        service = SubscriptionStatus.class,
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = SharedConfigurations.Config.class, factory = true)
public final class SharedConfigurations implements SubscriptionStatus {
    static final String PID = "org.kvorum.sharedconfig";

    private static final Logger LOG = LoggerFactory.getLogger(SharedConfigurations.class);
    private static final Duration TICK = Duration.ofMillis(500);

    /** How often the keys and the components are checked without a known change. */
    private static final int CHECK_TICKS = 10;

    /** How long a component may be outdated before it is repaired. Its bundle may be starting. */
    private static final int REPAIR_TICKS = 2;

    private final ClientRuntime runtime;
    private final String ownPid;
    private final String subscription;
    private final boolean severalClients;
    private final ServiceComponentRuntime scr;
    private final ConfigurationKeys keys;
    private final Problems problems;
    private final SubscribedKeys source;
    private final OwnConfigurations configurations;
    private final Deliveries deliveries;
    private final CurrentCondition condition;
    private final List<ServiceRegistration<?>> registrations = new ArrayList<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicLong ticks = new AtomicLong();

    /** The PIDs with a local change whose event waits for the withdrawal of the condition. */
    private final Set<String> editing = ConcurrentHashMap.newKeySet();

    private volatile boolean closed;
    private volatile boolean retry;

    /** The rows of the PIDs that had no problem in the last pass. */
    private volatile List<Item> status;

    /** Runs the passes. The fields below belong to it. */
    private final Executor serial;

    private Map<String, Set<Long>> invalid = Map.of();
    private @Nullable Set<String> knownKeys;
    private boolean wasCurrent;

    /** The PIDs whose deleted keys are not applied yet, with the invalid revisions that hold them back. */
    private final Map<String, Set<Long>> held = new HashMap<>();

    /** The read after which the history was last searched without success, by PID. */
    private final Map<String, Long> searched = new HashMap<>();

    /** The stamp for which failed components were last restarted, by PID. */
    private final Map<String, Object> restarted = new HashMap<>();

    private final Map<String, Repair> repairs = new HashMap<>();

    /** How many steps were taken for a PID with outdated components, and when the last one was. */
    private record Repair(int steps, long tick) {}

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

        @AttributeDefinition(
                required = false,
                description = "The name in the condition; by default, from the file name")
        String name() default "";
    }

    /** Reads the configuration. */
    @Activate
    public SharedConfigurations(
            BundleContext context,
            Config config,
            Map<String, Object> properties,
            @Reference(
                            name = "client",
                            cardinality = ReferenceCardinality.AT_LEAST_ONE,
                            policyOption = ReferencePolicyOption.GREEDY)
                    List<Client> clients,
            @Reference(name = "admin") ConfigurationAdmin admin,
            @Reference(name = "scr") ServiceComponentRuntime scr)
            throws InvalidSyntaxException {
        var node = config.node().isEmpty()
                ? Objects.requireNonNullElse(context.getProperty("kvorum.config.name"), "")
                : config.node();
        this.keys = new ConfigurationKeys(config.prefix(), split(config.pids()), split(config.groups()), node);
        this.ownPid = String.valueOf(properties.get(Constants.SERVICE_PID));
        this.subscription = config.name().isEmpty() ? ownPid.substring(ownPid.indexOf('~') + 1) : config.name();
        this.severalClients = clients.size() > 1;
        var client = clients.get(0);
        this.scr = scr;
        this.runtime = ClientRuntime.of(client);
        this.serial = new SerialExecutor(runtime.scheduler().listeners());
        this.status = List.of(row("", "waiting", "the keys were not read yet; the last configurations stay"));
        this.problems = new Problems(subscription, runtime);
        this.configurations = new OwnConfigurations(ownPid, admin, runtime);
        this.source = new SubscribedKeys(client, keys.prefix(), problems, this::schedule);
        this.deliveries = new Deliveries(context, admin, problems, this::schedule);
        this.condition = new CurrentCondition(context, subscription, source, problems, runtime);
    }

    @Activate
    void start(BundleContext context) throws InvalidSyntaxException {
        registrations.add(context.registerService(
                ProblemSource.class,
                problems,
                FrameworkUtil.asDictionary(Map.of(ProblemSource.NAME, "sharedconfig/" + subscription))));
        if (!keys.prefix().endsWith("/") || keys.allowed().isEmpty()) {
            problems.set(this, Map.of(ownPid, "needs a prefix that ends with a slash, and the allow list pids"));
            return;
        }
        if (severalClients) {
            problems.set(this, Map.of(ownPid, "several Client services match; select one with client.target"));
            return;
        }
        SynchronousConfigurationListener listener = event -> changed(event.getPid());
        EventListenerHook hook = (event, listeners) -> condition.beforeEvent(event);
        registrations.add(context.registerService(SynchronousConfigurationListener.class, listener, null));
        registrations.add(context.registerService(EventListenerHook.class, hook, null));
        condition.findLeaderships();
        tick();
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

    private void tick() {
        if (closed || runtime.closed().isPresent()) {
            return;
        }
        if (ticks.incrementAndGet() % CHECK_TICKS == 0 || !source.isFollowing()) {
            source.refresh();
        }
        if (retry) {
            schedule();
        }
        var _ = runtime.schedule(TICK, this::tick);
    }

    /** Runs on the thread that has changed a configuration, before the components are notified. */
    private void changed(String pid) {
        if (keys.allows(pid)) {
            if (configurations.isEdited(pid)) {
                editing.add(pid);
                LOG.atWarn()
                        .addKeyValue("pid", pid)
                        .log("a shared configuration was changed locally; change its key instead");
                condition.withdraw();
            }
            deliveries.changed(pid);
            editing.remove(pid);
            schedule();
        }
    }

    private void schedule() {
        if (!closed && !scheduled.getAndSet(true)) {
            serial.execute(() -> {
                scheduled.set(false);
                var state = source.state();
                if (state.read() > 0 && !closed) {
                    new Pass(state).run();
                }
            });
        }
    }

    @Override
    public List<Item> items() {
        var rows = new ArrayList<Item>();
        problems.byName().forEach((name, problem) -> rows.add(row(name, "not applied", problem)));
        rows.addAll(status);
        return rows;
    }

    private Item row(String name, String state, String details) {
        return new Item(keys.prefix(), name, state, details);
    }

    private interface Step {
        void run() throws IOException, InvalidSyntaxException, InterruptedException;
    }

    /** One comparison of the keys with the configurations, and of the configurations with the components. */
    private final class Pass {
        private final SubscribedKeys.State state;
        private final ConfigurationKeys.Desired desired;
        private final Map<String, String> found;
        private final Map<String, Map<String, Object>> stored = new TreeMap<>();

        /** The PIDs whose components may not have the configuration yet. */
        private final Set<String> pending = new HashSet<>();

        /** Whether some configuration is not current, and waiting will not change that. */
        private boolean diverged;

        Pass(SubscribedKeys.State state) {
            this.state = state;
            this.desired = keys.read(state.entries(), invalid);
            this.found = new TreeMap<>(desired.problems());
        }

        void run() {
            retry = false;
            attempt(keys.prefix(), this::applyAll);
            attempt(keys.prefix(), deliveries::sendMarkers);
            problems.set(SharedConfigurations.this, found);
            var rows = new ArrayList<Item>();
            desired.configurations().forEach((pid, definition) -> {
                if (!found.containsKey(pid) && !found.containsKey(keys.prefix())) {
                    var names = String.join(", ", definition.properties().keySet());
                    rows.add(row(pid, pending.contains(pid) ? "pending" : "applied", names));
                }
            });
            status = List.copyOf(rows);
            if (diverged && condition.isRegistered()) {
                condition.withdraw();
            } else if (!diverged && pending.isEmpty() && deliveries.isComplete() && state.reachable() && !closed) {
                wasCurrent = true;
                condition.applied(state.read());
            }
        }

        /** A step that fails does not stop the others. It is retried in a later pass. */
        private void attempt(String name, Step step) {
            try {
                if (!closed) {
                    step.run();
                }
            } catch (IOException | InvalidSyntaxException | RuntimeException e) {
                found.put(name, "retrying after " + e);
                pending.add(name);
                retry = true;
            } catch (InterruptedException e) {
                pending.add(name);
                Thread.currentThread().interrupt();
            }
        }

        private void diverge(String pid, String problem) {
            found.put(pid, problem);
            diverged = true;
        }

        private void applyAll() throws IOException, InvalidSyntaxException {
            stored.putAll(configurations.list(null));
            var ownKeys = new TreeMap<String, String>();
            stored.forEach((pid, properties) -> {
                if (configurations.isOwn(properties) && keys.allows(pid)) {
                    ownKeys.put(pid, String.valueOf(properties.get(OwnConfigurations.KEY)));
                }
            });
            holdBack(desired, state, ownKeys.values());
            var pids = new TreeSet<>(ownKeys.keySet());
            pids.addAll(desired.configurations().keySet());
            desired.blocked().stream().filter(keys::allows).forEach(pids::add);
            configurations.retain(pids);
            Stream.of(searched, restarted, repairs)
                    .forEach(each -> each.keySet().retainAll(pids));
            var components = new ConfiguredComponents(scr, stored.keySet());
            pids.forEach(pid -> attempt(pid, () -> apply(pid, components)));
            stored.forEach((pid, properties) -> {
                if (keys.allows(pid) && !properties.containsKey(OwnConfigurations.OWNER)) {
                    checkLocal(pid, components);
                }
            });
            state.deleted().forEach((key, revision) -> {
                if (!ownKeys.containsValue(key)) {
                    source.forget(key, revision);
                }
            });
        }

        /** SCR can miss a local configuration that follows a deletion, too. A repair would have to change it. */
        private void checkLocal(String pid, ConfiguredComponents components) {
            var outdated = deliveries.reachedComponents(pid) ? components.withSharedVersion(pid) : List.<String>of();
            if (!outdated.isEmpty()) {
                diverge(
                        pid,
                        "the local configuration was not received by " + String.join(", ", outdated)
                                + "; delete it, or restart the bundle");
            }
        }

        private void apply(String pid, ConfiguredComponents components) throws IOException, InterruptedException {
            var old = stored.get(pid);
            var definition = desired.configurations().get(pid);
            if (editing.contains(pid)) {
                pending.add(pid);
            } else if (old != null && !configurations.isOwn(old)) {
                diverge(
                        pid,
                        "a local configuration or another subscription has this PID, and wins; delete one of them");
            } else if (held.containsKey(pid) || desired.blocked().contains(pid)) {
                found.put(pid, "waits for the correction of an invalid key");
                var last = configurations.lastValid(pid);
                if (last != null) {
                    deliver(pid, last, components);
                } else if (old != null || !wasCurrent) {
                    diverged = true;
                }
            } else if (definition != null) {
                deliver(pid, configurations.propertiesOf(definition), components);
            } else if (old != null) {
                deleteIfObsolete(pid, old);
            }
        }

        private void deliver(String pid, Map<String, Object> properties, ConfiguredComponents components)
                throws IOException {
            pending.add(pid);
            // A new configuration restarts its change count. If Felix SCR finds it while it processes the deletion of
            // the old one, it keeps the old count, and ignores all updates up to that count.
            if (!stored.containsKey(pid) && !deliveries.reachedComponents(pid)) {
                return;
            }
            var stamp = configurations.ensure(pid, properties, stored.get(pid));
            if (!deliveries.reachedComponents(pid)) {
                return;
            }
            var findings = components.check(pid, stamp);
            if (!findings.outdated().isEmpty()) {
                repair(pid, properties, String.join(", ", findings.outdated()));
                return;
            }
            pending.remove(pid);
            repairs.remove(pid);
            if (!findings.failed().isEmpty()) {
                var names = findings.failed().stream().map(each -> each.name).collect(Collectors.joining(", "));
                found.put(pid, "the activation of " + names + " has failed; scr:info shows the exception");
                // Felix SCR does not activate a failed component again if it has a @Modified method.
                if (!stamp.equals(restarted.put(pid, stamp))) {
                    findings.failed().stream()
                            .filter(each -> each.modified != null)
                            .forEach(components::restart);
                }
            }
        }

        /** First writes the configuration again. Then deletes it, which resets the change count in Felix SCR. */
        private void repair(String pid, Map<String, Object> properties, String names) throws IOException {
            long now = ticks.get();
            var repair = repairs.computeIfAbsent(pid, _ -> new Repair(0, now));
            // A targeted PID hides this one, so a repair would only restart the other components.
            boolean targeted = stored.keySet().stream().anyMatch(other -> other.startsWith(pid + "|"));
            if (repair.steps() == 2 || targeted) {
                diverge(pid, "not received by " + names + "; delete any targeted PID, or restart the bundle");
                return;
            }
            if (repair.steps() == 1 && (found.containsKey(pid) || !state.reachable())) {
                // After a crash, only valid and readable keys can replace a deleted configuration.
                diverge(pid, "not received by " + names + "; the repair waits until its keys are valid and readable");
                return;
            }
            retry = true;
            if (now - repair.tick() < REPAIR_TICKS) {
                return;
            }
            LOG.atWarn()
                    .addKeyValue("pid", pid)
                    .addKeyValue("components", names)
                    .log("components have missed a shared configuration; applying it again");
            if (repair.steps() == 0) {
                configurations.write(pid, properties);
            } else {
                condition.withdraw();
                // The withdrawal waits for components. A subscription that has ended meanwhile creates nothing.
                if (!closed) {
                    configurations.reset(pid, properties);
                }
            }
            repairs.put(pid, new Repair(repair.steps() + 1, now));
        }

        private void deleteIfObsolete(String pid, Map<String, Object> old) throws IOException, InterruptedException {
            var key = String.valueOf(old.get(OwnConfigurations.KEY));
            long created = Long.parseLong(String.valueOf(old.get(OwnConfigurations.CREATED)));
            boolean search = state.reachable() && searched.getOrDefault(pid, 0L) != state.read();
            if (state.deleted().containsKey(key) || (search && source.historyShowsDeletion(key, created))) {
                if (!closed) {
                    configurations.delete(pid);
                }
            } else {
                searched.put(pid, state.read());
                diverge(
                        pid,
                        "kept, because the cluster shows no deletion of " + key + "; check the prefix, the groups and"
                                + " the node, put the key again, or delete the configuration locally");
            }
        }
    }

    /**
     * Only the watch shows the revision of a deletion. Without it, a key that has disappeared while an invalid one has
     * appeared counts as part of that transaction.
     */
    private void holdBack(ConfigurationKeys.Desired desired, SubscribedKeys.State state, Collection<String> ownKeys) {
        var fresh = new HashSet<>(desired.invalidRevisions());
        invalid.values().forEach(fresh::removeAll);
        invalid = desired.invalid();
        var present = state.entries().stream().map(KvEntry::keyText).collect(Collectors.toSet());
        var before = knownKeys != null ? knownKeys : ownKeys;
        for (var key : before) {
            if (!present.contains(key)) {
                var deletion = state.deleted().get(key);
                held.computeIfAbsent(key.substring(key.lastIndexOf('/') + 1), pid -> new HashSet<>())
                        .addAll(deletion == null ? fresh : Set.of(deletion));
            }
        }
        knownKeys = present;
        held.values().removeIf(revisions -> Collections.disjoint(revisions, desired.invalidRevisions()));
    }

    @Deactivate
    void close() {
        closed = true;
        problems.close();
        source.close();
        condition.close();
        registrations.forEach(ServiceRegistration::unregister);
        deliveries.close();
    }
}
