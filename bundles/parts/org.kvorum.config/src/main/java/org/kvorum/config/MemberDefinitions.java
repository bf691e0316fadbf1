// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import java.util.ArrayList;
import java.util.Dictionary;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberDefinition;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;

/**
 * Manages the settings of all members in the framework, and registers them as a {@link MemberDefinition} service for
 * each member.
 *
 * <p>The settings of the main member are framework properties, one for each flag, named {@code kvorum.config.<flag>}.
 * {@code name} is required; missing flags have their defaults. Further members can be defined while the framework runs.
 * Thread-safe.
 */
@Component(service = MemberDefinitions.class, immediate = true)
public final class MemberDefinitions {
    /** The prefix of the framework properties. */
    public static final String PREFIX = "kvorum.config.";

    private final BundleContext context;
    private final SettingsReader reader = new SettingsReader(new SystemHost());
    private final Map<String, Entry> members = new TreeMap<>();
    private final @Nullable String main;

    /** Registers the settings that the framework was started with, if there are any. */
    @Activate
    public MemberDefinitions(BundleContext context) {
        this.context = context;
        this.main = context.getProperty(PREFIX + Setting.NAME.flag());
        if (main != null) {
            register(main, added(main, givenToFramework()));
        }
    }

    /**
     * Kvorum's launcher passes all settings as the member reads them. Any other host passes only some flags, with
     * values as on a command line.
     */
    private MemberSettings givenToFramework() {
        Map<String, String> given = new LinkedHashMap<>();
        for (var setting : Setting.all()) {
            var value = context.getProperty(PREFIX + setting.flag());
            if (value != null) {
                given.put(setting.flag(), value);
            }
        }
        return given.size() == Setting.all().size() ? new MemberSettings(given) : reader.completed(given);
    }

    private static final class Entry implements MemberDefinition {
        private final MemberSettings base;
        private volatile MemberSettings current;
        private @Nullable ServiceRegistration<MemberDefinition> registration;
        private boolean withdrawn;

        Entry(MemberSettings base) {
            this.base = base;
            this.current = base;
        }

        @Override
        public MemberSettings current() {
            return current;
        }

        /** Stores the registration. Returns {@code false} if the settings were withdrawn in the meantime. */
        synchronized boolean registered(ServiceRegistration<MemberDefinition> as) {
            registration = as;
            return !withdrawn;
        }

        synchronized @Nullable ServiceRegistration<MemberDefinition> withdraw() {
            withdrawn = true;
            return registration;
        }

        /** Notifies the users of the settings about a change. */
        void tell(Dictionary<String, ?> properties) {
            ServiceRegistration<MemberDefinition> told;
            synchronized (this) {
                told = withdrawn ? null : registration;
            }
            if (told != null) {
                try {
                    told.setProperties(properties);
                } catch (IllegalStateException e) {
                    // withdrawn in the meantime
                    return;
                }
            }
        }
    }

    private synchronized Entry added(String name, MemberSettings settings) {
        var entry = new Entry(settings);
        members.put(name, entry);
        return entry;
    }

    /**
     * Registers settings, which starts the member. Call this without the lock: other threads must be able to read and
     * change settings during the start.
     */
    private void register(String name, Entry entry) {
        var before = entry.current;
        ServiceRegistration<MemberDefinition> registration;
        try {
            registration = context.registerService(MemberDefinition.class, entry, properties(name));
        } catch (RuntimeException e) {
            synchronized (this) {
                members.remove(name, entry);
            }
            throw e;
        }
        if (!entry.registered(registration)) {
            registration.unregister();
        } else if (!entry.current.equals(before)) {
            entry.tell(properties(name));
        }
    }

    private Dictionary<String, ?> properties(String name) {
        return FrameworkUtil.asDictionary(Map.of(KvorumMember.NAME, name, MemberDefinition.MAIN, name.equals(main)));
    }

    /** Returns the names of all members, sorted. */
    public synchronized List<String> names() {
        return List.copyOf(members.keySet());
    }

    /** Returns the current settings of a member. */
    public synchronized Optional<MemberSettings> get(String name) {
        return Optional.ofNullable(members.get(name)).map(Entry::current);
    }

    /**
     * Checks the settings of a member as {@link #define} does, whether there is a member of that name or not.
     *
     * @param given flags with values as on a command line, with {@code name} among them
     * @return the settings with which it would run
     * @throws IllegalArgumentException if they contradict each other or are out of bounds
     */
    public CommandLineAction.Run check(Map<String, String> given) {
        if (given.getOrDefault(Setting.NAME.flag(), "").isEmpty()) {
            throw new IllegalArgumentException("a member in an OSGi framework requires a name");
        }
        return reader.read(given);
    }

    /**
     * Defines a member, which starts as soon as its parts are available.
     *
     * @param given flags with values as on a command line, with {@code name} among them; the others have their defaults
     * @return notices about the settings, for the log
     * @throws IllegalArgumentException if they contradict each other or are out of bounds, or there is a member of that
     *     name
     */
    public List<Notice> define(Map<String, String> given) {
        var name = given.getOrDefault(Setting.NAME.flag(), "");
        CommandLineAction.Run run;
        Entry entry;
        synchronized (this) {
            if (members.containsKey(name)) {
                throw new IllegalArgumentException("a member named " + name + " already exists in this framework");
            }
            run = check(given);
            entry = added(name, run.settings());
        }
        register(name, entry);
        return run.notices();
    }

    /**
     * Withdraws the settings of a member, which stops it, and returns when it has stopped. Does nothing if there is no
     * such member. If another thread is still defining the member, that thread stops it.
     */
    public void withdraw(String name) {
        Entry gone;
        synchronized (this) {
            gone = members.remove(name);
        }
        var registration = gone == null ? null : gone.withdraw();
        if (registration != null) {
            registration.unregister();
        }
    }

    /**
     * Changes settings of a running member. Flags that are not given return to their values at the start of the member.
     *
     * @param overrides flags with values as on a command line
     * @throws IllegalArgumentException if there is no such member, or a value is not well-formed; nothing has changed
     *     then
     */
    public SettingsChange change(String name, Map<String, String> overrides) {
        Entry entry;
        SettingsChange change;
        synchronized (this) {
            entry = members.get(name);
            if (entry == null) {
                throw new IllegalArgumentException("no member named " + name + " in this framework");
            }
            change = renew(entry, reader.normalized(overrides));
        }
        if (!change.applied().isEmpty()) {
            if (name.equals(main)) {
                LogLevelSwitch.set(
                        entry.current.get(Setting.LOG_LEVEL) + "," + entry.current.get(Setting.LOGGER_LEVELS));
            }
            entry.tell(properties(name));
        }
        return change;
    }

    private SettingsChange renew(Entry entry, Map<String, String> overrides) {
        var values = new TreeMap<>(entry.base.values());
        var fixed = new ArrayList<String>();
        for (var override : overrides.entrySet()) {
            if (Setting.named(override.getKey()).orElseThrow().isLive()) {
                values.put(override.getKey(), override.getValue());
            } else if (!override.getValue().equals(values.get(override.getKey()))) {
                fixed.add(override.getKey());
            }
        }
        var before = entry.current;
        var next = new MemberSettings(values);
        Validation.check(next, Set.of(), true);
        entry.current = next;
        var applied = Setting.all().stream()
                .filter(setting -> !next.get(setting).equals(before.get(setting)))
                .map(Setting::flag)
                .sorted()
                .toList();
        return new SettingsChange(applied, fixed);
    }

    /** Withdraws all settings. */
    @Deactivate
    public void deactivate() {
        names().forEach(this::withdraw);
    }
}
