// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.config.FlagSyntax;
import org.kvorum.config.MemberDefinitions;
import org.kvorum.settings.Setting;
import org.kvorum.support.FilterValue;
import org.kvorum.text.Suggestions;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;

/** {@code config}: shows settings, and changes live ones through the Configuration Admin Service. */
final class ConfigCommand {
    static final String USAGE =
            "config list [WORD] | get FLAG | set FLAG VALUE | reset FLAG | describe [WORD] | members";

    private static final String FACTORY_PID = "org.kvorum.member";

    private final MemberDefinitions settings;
    private final ConfigurationAdmin admin;

    ConfigCommand(MemberDefinitions settings, ConfigurationAdmin admin) {
        this.settings = settings;
        this.admin = admin;
    }

    /** Runs the command. It asks for the selected member only if it needs one. */
    Rows run(Supplier<String> member, Arguments words) {
        return switch (words.next("list")) {
            case "list" -> list(member.get(), words.next(""), false);
            case "get" ->
                list(member.get(), setting(words.last("the name of a flag")).flag(), true);
            case "describe" -> describe(words.next(""));
            case "set" -> set(member.get(), words.required("the name of a flag"), words.last("a value"));
            case "reset" -> reset(member.get(), words.last("the name of a flag"));
            case "members" -> members();
            default -> throw new ShellException(ShellHelp.misused("config"));
        };
    }

    private Rows members() {
        var rows = new Rows("member", "data dir", "client urls", "peer urls");
        for (var name : settings.names()) {
            settings.get(name)
                    .ifPresent(config -> rows.add(
                            name,
                            config.get(Setting.DATA_DIR),
                            config.text(Setting.LISTEN_CLIENT_URLS),
                            config.text(Setting.LISTEN_PEER_URLS)));
        }
        return rows;
    }

    private Rows list(String member, String word, boolean exact) {
        var config = settings.get(member)
                .orElseThrow(() -> new ShellException("no member " + member + " in this framework"));
        var rows = new Rows("flag", "value", "live");
        Setting.configurable().stream()
                .filter(setting ->
                        exact ? setting.flag().equals(word) : setting.flag().contains(word))
                .forEach(setting -> rows.add(setting.flag(), FlagSyntax.format(config, setting), setting.isLive()));
        return rows;
    }

    private static Rows describe(String word) {
        var rows = new Rows("flag", "type", "default", "live", "help");
        Setting.configurable().stream()
                .filter(setting -> setting.flag().contains(word))
                .forEach(setting -> rows.add(
                        setting.flag(),
                        setting.type().word(),
                        FlagSyntax.defaultOf(setting),
                        setting.isLive(),
                        setting.help()));
        return rows;
    }

    private Rows set(String member, String flag, String value) {
        requireLive(flag);
        var overrides = overrides(member);
        overrides.put(flag, value);
        return change(member, flag, overrides);
    }

    private Rows reset(String member, String flag) {
        requireLive(flag);
        var overrides = overrides(member);
        overrides.remove(flag);
        return change(member, flag, overrides);
    }

    private static Setting<?> setting(String flag) {
        var all = Setting.configurable();
        return all.stream()
                .filter(each -> each.flag().equals(flag))
                .findFirst()
                .orElseThrow(() -> new ShellException("no flag named " + flag
                        + Suggestions.of(
                                flag.replaceFirst("^-+", ""),
                                all.stream().map(Setting::flag).toList(),
                                "")));
    }

    private static void requireLive(String flag) {
        if (!setting(flag).isLive()) {
            throw new ShellException(flag + " cannot be changed at runtime: set the flag and restart the member");
        }
    }

    /**
     * Applies the change before it stores it, since the Configuration Admin Service would only log an invalid value.
     */
    private Rows change(String member, String flag, Map<String, String> overrides) {
        try {
            settings.change(member, overrides);
            keep(member, overrides);
        } catch (IllegalArgumentException e) {
            throw new ShellException(String.valueOf(e.getMessage()));
        }
        return list(member, flag, true);
    }

    private Map<String, String> overrides(String member) {
        var overrides = new TreeMap<String, String>();
        var kept = find(member);
        if (kept != null) {
            var properties = kept.getProperties();
            for (var setting : Setting.configurable()) {
                var value = properties == null ? null : properties.get(setting.flag());
                if (value != null && !setting.equals(Setting.NAME)) {
                    overrides.put(setting.flag(), FlagSyntax.ofProperty(value));
                }
            }
        }
        return overrides;
    }

    private void keep(String member, Map<String, String> overrides) {
        try {
            var kept = find(member);
            if (kept == null) {
                kept = admin.getFactoryConfiguration(FACTORY_PID, member, "?");
            }
            // keep properties that are not settings, such as the file of File Install
            var properties = new TreeMap<String, Object>(String.CASE_INSENSITIVE_ORDER);
            var before = kept.getProperties();
            if (before != null) {
                properties.putAll(FrameworkUtil.asMap(before));
            }
            Setting.configurable().forEach(setting -> properties.remove(setting.flag()));
            properties.putAll(overrides);
            properties.put(Setting.NAME.flag(), member);
            kept.updateIfDifferent(FrameworkUtil.asDictionary(properties));
        } catch (IOException e) {
            throw new ShellException(
                    "changed until the next restart only, since it cannot be stored: " + e.getMessage());
        }
    }

    private @Nullable Configuration find(String member) {
        try {
            var name = FilterValue.of(member);
            var found = admin.listConfigurations("(&(service.factoryPid=" + FACTORY_PID + ")(|(name=" + name
                    + ")(service.pid=" + FACTORY_PID + "~" + name + ")))");
            return found == null || found.length == 0 ? null : found[0];
        } catch (IOException | InvalidSyntaxException e) {
            throw new ShellException("cannot read configurations: " + e.getMessage());
        }
    }
}
