// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import java.lang.reflect.Array;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kvorum.settings.FeatureGate;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.text.GoDuration;
import org.kvorum.text.GoInteger;
import org.kvorum.text.Url;

/** Converts between the values that operators write and the normalized text of {@link MemberSettings}. */
public final class FlagSyntax {

    /** Stands for a secret. */
    public static final String HIDDEN = "***";

    /** The user of a URL with its password, and the values of parameters whose names suggest a secret. */
    private static final Pattern CREDENTIALS =
            Pattern.compile("(://)[^/?,]*(?=@)|([?&][\\w.-]*(?i:key|password|secret|sig|token)[\\w.-]*=)[^&,]*");

    private FlagSyntax() {}

    /** Returns a setting as on a command line; passwords are hidden, also those in URLs. */
    public static String format(MemberSettings settings, Setting<?> setting) {
        if (settings.get(setting) instanceof Duration duration) {
            return GoDuration.format(duration);
        }
        return redact(setting, settings.text(setting));
    }

    /** Returns the value of a flag without its secrets. */
    static String redact(Setting<?> setting, String text) {
        if (setting.equals(Setting.AUTH_TOKEN)) {
            // Any option of a plugin may be a secret.
            return text.replaceAll("(,(?!(?:sign-method|priv-key|pub-key|ttl)=)[^,=]*=)[^,]*", "$1" + HIDDEN);
        }
        // Whoever knows the token can join a cluster that is being bootstrapped.
        if ((setting.equals(Setting.DISCOVERY_PASSWORD) || setting.equals(Setting.DISCOVERY_TOKEN))
                && !text.isEmpty()) {
            return HIDDEN;
        }
        return setting.equals(Setting.DISCOVERY_USER)
                ? text.replaceFirst("(?s):.*", ":" + HIDDEN)
                : withoutCredentials(text);
    }

    private static String withoutCredentials(String text) {
        return text.contains("://") ? CREDENTIALS.matcher(text).replaceAll("$1$2" + HIDDEN) : text;
    }

    /** Returns the property of a configuration as on a command line: lists and arrays are joined with commas. */
    public static String ofProperty(Object value) {
        if (value instanceof Collection<?> many) {
            return String.join(",", many.stream().map(String::valueOf).toList());
        }
        if (value.getClass().isArray()) {
            return ofProperty(IntStream.range(0, Array.getLength(value))
                    .mapToObj(i -> Array.get(value, i))
                    .toList());
        }
        return value.toString();
    }

    /** Returns the default of a flag as on a command line. */
    public static String defaultOf(Setting<?> setting) {
        return format(MemberSettings.DEFAULTS, setting);
    }

    /** Like {@link #normalize(Setting, String)}, with the value and the name under which it was given in the error. */
    static String normalize(Setting<?> setting, String text, String name) {
        try {
            return normalize(setting, text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "invalid value \"" + redact(setting, text) + "\" for " + name + ": "
                            + withoutCredentials(String.valueOf(e.getMessage())),
                    e);
        }
    }

    /**
     * Checks a value from an operator and returns its normalized text.
     *
     * @throws IllegalArgumentException if it is invalid; as everywhere in this package, the message is for operators
     */
    static String normalize(Setting<?> setting, String text) {
        try {
            return parse(setting, text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(e.getMessage() + expecting(expected(setting)), e);
        }
    }

    /** Returns the end of an error message. It follows etcd's text, which scripts may look for. */
    static String expecting(String values) {
        return " (expected " + values + ")";
    }

    private static String expected(Setting<?> setting) {
        return switch (setting.type()) {
            case TEXT, LIST -> String.join(" or ", setting.choices());
            case LEVEL -> "debug, info, warn, error, panic or fatal";
            case LEVELS -> "LOGGER=LEVEL, separated by commas, such as com.example=debug,io.netty=info";
            case V2_STAGE -> "write-only or write-only-skip-check";
            case BOOL -> "true or false";
            case INT -> "a 64-bit integer without a unit, such as " + defaultOf(setting);
            case UINT -> "a non-negative 64-bit integer without a unit, such as " + defaultOf(setting);
            case UINT32 -> "an integer from 0 to 4294967295";
            case DURATION -> "a duration with a unit, such as 500ms, 10s or 1h30m";
            case URLS -> "URLs separated by commas, such as http://10.0.0.1:2379";
            case ORIGINS -> "* or URLs separated by commas, such as https://example.com:443";
            case GATES ->
                "NAME=true or NAME=false, separated by commas, with the names "
                        + String.join(
                                ", ",
                                Stream.of(FeatureGate.values())
                                        .map(FeatureGate::key)
                                        .toList());
        };
    }

    private static String parse(Setting<?> setting, String text) {
        if (!setting.choices().isEmpty() && !setting.choices().contains(text)) {
            throw new IllegalArgumentException("invalid value");
        }
        return switch (setting.type()) {
            case TEXT -> text;
            case LEVEL -> level(text);
            case LEVELS -> levels(text);
            case V2_STAGE -> v2Stage(text);
            case BOOL -> bool(text);
            case INT -> signed(text);
            case UINT -> {
                long number = GoInteger.unsigned(text, Long.SIZE);
                yield Long.toString(number < 0 ? Long.MAX_VALUE : number);
            }
            case UINT32 -> Long.toString(GoInteger.unsigned(text, Integer.SIZE));
            case DURATION -> duration(text);
            case LIST -> list(text);
            // Templates contain empty URLs for unset values.
            case URLS -> text.isEmpty() ? defaultOf(setting) : urls(text);
            case ORIGINS -> origins(text);
            case GATES -> FeatureGates.normalize(text);
        };
    }

    static String bool(String text) {
        return switch (text) {
            case "1", "t", "T", "true", "TRUE", "True" -> "true";
            case "0", "f", "F", "false", "FALSE", "False" -> "false";
            default -> throw new IllegalArgumentException("parse error");
        };
    }

    static String signed(String text) {
        return Long.toString(GoInteger.signed(text));
    }

    private static String duration(String text) {
        try {
            return Long.toString(GoDuration.parse(text).toNanos());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("parse error");
        }
    }

    private static String level(String text) {
        var level = text.toLowerCase(Locale.ROOT);
        return switch (level) {
            case "" -> Setting.LOG_LEVEL.byDefault();
            case "warning" -> "warn";
            case "debug", "info", "warn", "error", "dpanic", "panic", "fatal" -> level;
            default -> throw new IllegalArgumentException("unrecognized level: \"" + text + "\"");
        };
    }

    private static String levels(String text) {
        var levels = new StringJoiner(",");
        for (var part : text.isBlank() ? new String[0] : text.split(",", -1)) {
            var pair = part.strip().split("=", 2);
            if (pair.length != 2 || !pair[0].matches("[\\w$-]+(\\.[\\w$-]+)*") || pair[1].isEmpty()) {
                throw new IllegalArgumentException("invalid value \"" + part + "\"");
            }
            levels.add(pair[0] + "=" + level(pair[1]));
        }
        return levels.toString();
    }

    /** As in etcd 3.7, all stages but one have the same meaning. */
    private static String v2Stage(String text) {
        return switch (text) {
            case "write-only-skip-check" -> text;
            case "write-only", "write-only-drop-data", "gone" -> Setting.V2_DEPRECATION.byDefault();
            default -> throw new IllegalArgumentException("invalid value \"" + text + "\"");
        };
    }

    private static String list(String text) {
        var parts = new LinkedHashSet<String>();
        for (var part : text.split(",", -1)) {
            if (!part.isBlank()) {
                parts.add(part.strip());
            }
        }
        return String.join(",", parts);
    }

    /** Checks a list of URLs and returns it sorted and without duplicates. */
    private static String urls(String text) {
        var urls = new TreeSet<String>();
        for (var part : text.split(",", -1)) {
            urls.add(Url.ofMember(part).text());
        }
        return String.join(",", urls);
    }

    private static String origins(String text) {
        return text.isEmpty() || text.equals("*") ? text : urls(text);
    }
}
