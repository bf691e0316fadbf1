// SPDX-License-Identifier: Apache-2.0
package org.kvorum.configadmin;

import java.io.IOException;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.kvorum.config.MemberDefinitions;
import org.kvorum.settings.Setting;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ManagedServiceFactory;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the configurations of the factory {@value #FACTORY_PID}, whose properties are flags. If {@code name} is the
 * member for which the process was started, the configuration changes the dynamic settings of that member; deleting it
 * restores the original values. Any other name defines an additional member in this framework. That member starts with
 * these settings, restarts if a static setting changes, and stops when the configuration is deleted.
 *
 * <p>Without {@code name}, the member is named by the end of the PID: {@code n1} for {@code org.kvorum.member~n1}. A
 * configuration with only dynamic settings defines no member.
 */
@Component(
        service = ManagedServiceFactory.class,
        // it remembers its members, so it must not be created again for each use
        immediate = true,
        property = "service.pid=" + MemberConfigurations.FACTORY_PID)
public final class MemberConfigurations implements ManagedServiceFactory {
    static final String FACTORY_PID = "org.kvorum.member";

    private static final Logger LOG = LoggerFactory.getLogger(MemberConfigurations.class);

    private final MemberDefinitions members;

    /** The members by the PID of their configuration. */
    private final Map<String, Member> known = new HashMap<>();

    /**
     * The member of a configuration.
     *
     * @param own whether the configuration has defined the member; otherwise it only changes settings
     */
    private record Member(String name, boolean own) {}

    /** Creates the component; the Configuration Admin service then delivers all configurations. */
    @Activate
    public MemberConfigurations(@Reference(name = "members") MemberDefinitions members) {
        this.members = members;
    }

    /**
     * Applies the stored settings of the members that are already defined, before the start of this bundle returns.
     * Configuration Admin delivers them at some later time, when a member may have applied entries with the quota of
     * its flags.
     */
    @Activate
    void applyStored(BundleContext context) {
        var reference = context.getServiceReference(ConfigurationAdmin.class);
        var admin = reference == null ? null : context.getService(reference);
        if (admin == null) {
            return;
        }
        try {
            var stored = admin.listConfigurations("(service.factoryPid=" + FACTORY_PID + ")");
            for (var each : stored == null ? List.<Configuration>of() : List.of(stored)) {
                var properties = each.getProperties();
                if (properties != null && isDefined(each.getPid(), properties)) {
                    updated(each.getPid(), properties);
                }
            }
        } catch (InvalidSyntaxException | IOException | IllegalStateException e) {
            LOG.atWarn().addKeyValue("error", e).log("cannot read the stored settings; starting with the flags");
        } finally {
            context.ungetService(reference);
        }
    }

    private boolean isDefined(String pid, Dictionary<String, ?> properties) {
        var name = properties.get("name");
        return members.names()
                .contains(name == null ? nameOf(pid) : name.toString().strip());
    }

    @Override
    public String getName() {
        return "Kvorum members";
    }

    @Override
    public synchronized void updated(String pid, Dictionary<String, ?> properties) {
        var name = nameOf(pid);
        try {
            var given = new TreeMap<>(ConfigurationProperties.of(properties));
            boolean onlyLive = given.keySet().stream()
                    .allMatch(
                            flag -> Setting.named(flag).filter(Setting::isLive).isPresent());
            name = given.computeIfAbsent("name", key -> nameOf(pid));
            if (onlyLive && !members.names().contains(name)) {
                // It would be a new, empty cluster without TLS, at the address to which clients connect by default.
                throw new IllegalArgumentException("there is no member of this name, only " + members.names()
                        + "; rename the configuration, or add the data-dir and the URLs of a new member");
            }
            var before = known.get(pid);
            if (before != null && !before.name().equals(name)) {
                // check the new member first, so that the old one continues if the settings are rejected
                if (members.names().contains(name)) {
                    members.change(name, given);
                } else {
                    members.check(given);
                }
                deleted(pid);
            }
            apply(pid, name, given);
        } catch (IllegalArgumentException e) {
            // log it here and do not rethrow: the calling service would log the whole stack trace
            LOG.atWarn()
                    .addKeyValue("pid", pid)
                    .addKeyValue("file", Objects.requireNonNullElse(properties.get("felix.fileinstall.filename"), ""))
                    .addKeyValue("member", name)
                    .addKeyValue("error", e.getMessage())
                    .log("settings rejected; the previous ones stay in effect");
        }
    }

    private static String nameOf(String pid) {
        int end = pid.indexOf('~');
        return end < 0 ? "" : pid.substring(end + 1);
    }

    private void apply(String pid, String name, Map<String, String> given) {
        var member = known.get(pid);
        if (member == null && !members.names().contains(name)) {
            members.define(given)
                    .forEach(notice -> LOG.atInfo()
                            .addKeyValue("member", name)
                            .addKeyValue("notice", notice.message())
                            .log("settings"));
            known.put(pid, new Member(name, true));
            LOG.atInfo().addKeyValue("member", name).log("member defined");
            return;
        }
        if (member != null && member.own()) {
            // a restart may be necessary, so check first that the member can start with these settings
            members.check(given);
        }
        var change = members.change(name, given);
        known.putIfAbsent(pid, new Member(name, false));
        LOG.atInfo()
                .addKeyValue("member", name)
                .addKeyValue("changed", change.applied())
                .log("settings applied");
        if (!change.fixed().isEmpty()) {
            countAtStart(pid, name, given, change.fixed());
        }
    }

    private void countAtStart(String pid, String name, Map<String, String> given, Iterable<String> flags) {
        var member = known.get(pid);
        if (member != null && member.own()) {
            LOG.atInfo()
                    .addKeyValue("member", name)
                    .addKeyValue("changed", flags)
                    .log("restarting member");
            known.remove(pid);
            members.withdraw(name);
            members.define(given);
            known.put(pid, member);
        } else {
            LOG.atWarn()
                    .addKeyValue("member", name)
                    .addKeyValue("flags", flags)
                    .log("these settings require a restart; pass them as flags and restart the process");
        }
    }

    @Override
    public synchronized void deleted(String pid) {
        var member = known.remove(pid);
        if (member == null) {
            return;
        }
        if (member.own()) {
            members.withdraw(member.name());
            LOG.atInfo().addKeyValue("member", member.name()).log("member configuration removed");
        } else if (members.names().contains(member.name())) {
            var change = members.change(member.name(), Map.of());
            LOG.atInfo()
                    .addKeyValue("member", member.name())
                    .addKeyValue("changed", change.applied())
                    .log("settings restored");
        }
    }

    /** Stops the members defined by configurations, because no other bundle would do it. */
    @Deactivate
    synchronized void close() {
        known.values().stream().filter(Member::own).forEach(member -> members.withdraw(member.name()));
        known.clear();
    }
}
