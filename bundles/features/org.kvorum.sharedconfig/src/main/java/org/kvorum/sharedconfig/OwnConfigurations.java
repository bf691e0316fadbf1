// SPDX-License-Identifier: Apache-2.0
package org.kvorum.sharedconfig;

import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.kvorum.client.spi.ClientRuntime;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the configurations of one subscription, and recognizes changes by others. One thread at a time may write. */
final class OwnConfigurations {
    /** Private properties: the PID of the subscription, and a key that has defined the configuration. */
    static final String OWNER = ".kvorum.subscription", KEY = ".kvorum.key", CREATED = ".kvorum.create.revision";

    /** With the PID appended, a private property that is different for each write. */
    static final String STAMP = ".kvorum.stamp.";

    private static final String FILE = "felix.fileinstall.filename";
    private static final Logger LOG = LoggerFactory.getLogger(OwnConfigurations.class);

    private final String subscription;
    private final ConfigurationAdmin admin;
    private final ClientRuntime runtime;

    /** What the configurations must contain, by PID. */
    private final Map<String, Map<String, Object>> expected = new ConcurrentHashMap<>();

    OwnConfigurations(String subscription, ConfigurationAdmin admin, ClientRuntime runtime) {
        this.runtime = runtime;
        this.subscription = subscription;
        this.admin = admin;
    }

    /** Returns the properties of the configurations that match a filter, also of local ones, by PID. */
    Map<String, Map<String, Object>> list(@Nullable String filter) throws IOException, InvalidSyntaxException {
        var all = new TreeMap<String, Map<String, Object>>();
        for (var each : Objects.requireNonNullElse(admin.listConfigurations(filter), new Configuration[0])) {
            try {
                var properties = each.getProperties();
                if (properties != null) {
                    all.put(each.getPid(), FrameworkUtil.asMap(properties));
                }
            } catch (IllegalStateException e) {
                // It was deleted meanwhile.
            }
        }
        return all;
    }

    boolean isOwn(Map<String, Object> properties) {
        return subscription.equals(properties.get(OWNER));
    }

    Map<String, Object> propertiesOf(ConfigurationKeys.Definition definition) {
        var properties = new HashMap<>(definition.properties());
        properties.put(OWNER, subscription);
        properties.put(KEY, definition.source().keyText());
        properties.put(CREATED, Long.toString(definition.source().createRevision()));
        return properties;
    }

    /** Returns the last valid properties, if they were applied since the subscription started. */
    @Nullable
    Map<String, Object> lastValid(String pid) {
        return expected.get(pid);
    }

    void retain(Set<String> pids) {
        expected.keySet().retainAll(pids);
    }

    /** Returns whether a shared configuration was changed or deleted locally. Any thread may call this. */
    boolean isEdited(String pid) {
        var properties = expected.get(pid);
        try {
            return properties != null
                    && !matches(
                            pid, properties, list("(service.pid=" + pid + ")").get(pid));
        } catch (IOException | InvalidSyntaxException | IllegalStateException e) {
            return true;
        }
    }

    /** Writes a configuration unless it has these properties. Returns its stamp. */
    Object ensure(String pid, Map<String, Object> properties, @Nullable Map<String, Object> stored) throws IOException {
        expected.put(pid, properties);
        var stamp = stored == null ? null : stored.get(STAMP + pid);
        return stamp != null && matches(pid, properties, stored) ? stamp : write(pid, properties);
    }

    /** Writes a configuration. Returns its new stamp. */
    Object write(String pid, Map<String, Object> properties) throws IOException {
        var configuration = open(pid);
        var all = new HashMap<>(properties);
        var stamp = Long.toHexString(runtime.scheduler().random().nextLong());
        all.put(STAMP + pid, stamp);
        var old = configuration.getProperties();
        if (old != null && !isOwn(FrameworkUtil.asMap(old))) {
            throw new IOException("a local configuration has taken this PID");
        }
        // With this property, File Install also corrects the file, which it reads again at each start.
        if (old != null && old.get(FILE) != null) {
            all.put(FILE, old.get(FILE));
        }
        configuration.update(FrameworkUtil.asDictionary(all));
        LOG.atInfo().addKeyValue("pid", pid).log("applied a shared configuration");
        return stamp;
    }

    void delete(String pid) throws IOException {
        expected.remove(pid);
        var configuration = open(pid);
        var old = configuration.getProperties();
        if (old == null || isOwn(FrameworkUtil.asMap(old))) {
            configuration.delete();
            LOG.atInfo().addKeyValue("pid", pid).log("deleted a shared configuration");
        }
    }

    /** Deletes a configuration, but keeps its properties as the last valid ones, so that it can be created again. */
    void reset(String pid, Map<String, Object> properties) throws IOException {
        try {
            delete(pid);
        } finally {
            expected.put(pid, properties);
        }
    }

    private Configuration open(String pid) throws IOException {
        int tilde = pid.indexOf('~');
        return tilde < 0
                ? admin.getConfiguration(pid, "?")
                : admin.getFactoryConfiguration(pid.substring(0, tilde), pid.substring(tilde + 1), "?");
    }

    private static boolean matches(String pid, Map<String, Object> properties, @Nullable Map<String, Object> stored) {
        return stored != null && comparable(pid, properties).equals(comparable(pid, stored));
    }

    /** Configuration Admin adds properties, and changes the classes of collections. */
    private static Map<String, Object> comparable(String pid, Map<String, Object> properties) {
        var values = new HashMap<String, Object>();
        properties.forEach((name, value) -> values.put(
                name,
                List.of(
                        value instanceof Collection<?> ? Collection.class : value.getClass(),
                        ConfigurationJson.elements(value))));
        List.of(Constants.SERVICE_PID, ConfigurationAdmin.SERVICE_FACTORYPID, FILE, STAMP + pid)
                .forEach(values::remove);
        return values;
    }
}
