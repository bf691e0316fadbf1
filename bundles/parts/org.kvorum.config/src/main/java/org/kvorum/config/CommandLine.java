// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.kvorum.settings.Setting;

/**
 * Parses arguments in Go's syntax: one dash or two, {@code -f=v} or {@code -f v}, and booleans without a value. The
 * first argument that is not a flag, or {@code --}, ends the flags.
 *
 * @param given the flags in the order of their first occurrence, with their last value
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
            var setting = Setting.named(name)
                    .orElseThrow(() -> new IllegalArgumentException("flag provided but not defined: -" + name));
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
            given.put(name, checked(setting, value));
        }
        return new CommandLine(given, List.copyOf(args.subList(next, args.size())), false);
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
