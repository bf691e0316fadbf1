// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.kvorum.settings.Setting;
import org.kvorum.text.Suggestions;

/**
 * Parses arguments in Go's syntax: one dash or two, {@code -f=v} or {@code -f v}, and booleans without a value. The
 * first argument that is not a flag, or {@code --}, ends the flags.
 *
 * @param given the flags in the order of their first occurrence, with their normalized values
 * @param rest the arguments after the flags
 * @param help whether help was requested
 */
record CommandLine(Map<String, String> given, List<String> rest, boolean help) {
    static CommandLine parse(List<String> args) {
        var given = new LinkedHashMap<String, String>();
        int next = 0;
        while (next < args.size()) {
            var arg = args.get(next);
            if (arg.length() < 2 || arg.charAt(0) != '-') {
                break;
            }
            next++;
            if (arg.equals("--")) {
                break;
            }
            var text = arg.substring(arg.startsWith("--") ? 2 : 1);
            if (text.isEmpty() || text.startsWith("-") || text.startsWith("=")) {
                throw new IllegalArgumentException("bad flag syntax: " + arg);
            }
            int equals = text.indexOf('=');
            var name = equals < 0 ? text : text.substring(0, equals);
            if (name.equals("help") || name.equals("h")) {
                return new CommandLine(given, List.of(), true);
            }
            var setting = Setting.named(name).orElseThrow(() -> new IllegalArgumentException(undefined(name)));
            String value;
            if (equals >= 0) {
                value = text.substring(equals + 1);
            } else if (setting.type() == Setting.Type.BOOL || setting.group() == Setting.Group.REMOVED) {
                value = "true";
            } else if (next < args.size()) {
                value = args.get(next++);
            } else {
                throw new IllegalArgumentException("flag needs an argument: -" + name);
            }
            var normalized = checked(setting, value);
            var earlier = given.get(name);
            given.put(name, earlier == null ? normalized : repeated(setting, earlier, value));
        }
        return new CommandLine(given, List.copyOf(args.subList(next, args.size())), false);
    }

    /** Returns all values of a flag, including those that {@link #parse} replaces or does not take for one. */
    static List<String> everyValue(List<String> args, Setting<?> setting) {
        var values = new ArrayList<String>();
        for (int i = 0; i < args.size(); i++) {
            var parts = args.get(i).split("=", 2);
            if (parts[0].equals("-" + setting.flag()) || parts[0].equals("--" + setting.flag())) {
                if (parts.length == 2) {
                    values.add(parts[1]);
                } else if (i + 1 < args.size()) {
                    values.add(args.get(i + 1));
                }
            }
        }
        return values;
    }

    /** Returns the arguments without their secrets, also those that {@link #parse} replaces or does not reach. */
    static List<String> redact(List<String> args) {
        var shown = new ArrayList<String>();
        var previous = "";
        for (var arg : args) {
            var parts = redact(previous, arg).split("=", 2);
            shown.add(parts.length == 1 ? parts[0] : parts[0] + "=" + redact(parts[0], parts[1]));
            previous = arg;
        }
        return shown;
    }

    private static String redact(String flag, String value) {
        return Setting.named(flag.replaceFirst("^--?", ""))
                .map(setting -> FlagSyntax.redact(setting, value))
                .orElse(value);
    }

    /** Returns etcd's line, and a second one with the nearest flags. etcd 3.7 has dropped the prefix of many flags. */
    private static String undefined(String name) {
        var flags = Setting.all().stream()
                .filter(setting -> setting.group() != Setting.Group.REMOVED)
                .map(Setting::flag)
                .toList();
        var question =
                Suggestions.question(name.replace('_', '-').replaceFirst("^experimental-(?=.)", ""), flags, "--");
        return "flag provided but not defined: -" + name + (question.isEmpty() ? "" : "\n" + question);
    }

    /**
     * Returns the value of a flag that is given again. As in etcd, the later value replaces the earlier one, with two
     * exceptions: feature gates are merged, and a list of URLs is not replaced by an empty value or by one of its URLs.
     */
    private static String repeated(Setting<?> setting, String earlier, String later) {
        return switch (setting.type()) {
            case GATES -> FeatureGates.normalize(earlier + "," + later);
            case URLS, ORIGINS ->
                later.isEmpty() || List.of(earlier.split(",", -1)).contains(later)
                        ? earlier
                        : FlagSyntax.normalize(setting, later);
            default -> FlagSyntax.normalize(setting, later);
        };
    }

    private static String checked(Setting<?> setting, String value) {
        try {
            return FlagSyntax.normalize(setting, value);
        } catch (IllegalArgumentException e) {
            var kind = setting.type() == Setting.Type.BOOL
                    ? "invalid boolean value \"" + value + "\" for -"
                    : "invalid value \"" + value + "\" for flag -";
            throw new IllegalArgumentException(kind + setting.flag() + ": " + e.getMessage());
        }
    }
}
