// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.text.FileFailure;

/**
 * Reads settings with etcd's precedence: first the flag, then the environment variable, then the default. With a
 * configuration file, only the file counts. Accesses the system only through the {@link HostSystem}.
 */
public final class SettingsReader {
    private final HostSystem host;

    /** Creates a reader. */
    public SettingsReader(HostSystem host) {
        this.host = host;
    }

    /**
     * Reads a command line.
     *
     * @param args the arguments after the name of the executable
     * @param environment the environment variables
     */
    public CommandLineAction read(List<String> args, Map<String, String> environment) {
        CommandLine line;
        try {
            line = CommandLine.parse(args);
        } catch (IllegalArgumentException e) {
            return new CommandLineAction.Misuse(String.valueOf(e.getMessage()));
        }
        if (line.help()) {
            return new CommandLineAction.Help();
        }
        if (Boolean.parseBoolean(line.given().get(Setting.VERSION.flag()))) {
            return new CommandLineAction.Version();
        }
        var notices = new ArrayList<Notice>();
        try {
            // before a notice repeats the arguments and the variables
            CommandLine.everyValue(args, Setting.BACKUP_TO).forEach(BackupUrl::refuseSecrets);
            CommandLine.everyValue(args, Setting.BACKUP_RECIPIENTS).forEach(BackupUrl::refusePrivateKeys);
            BackupUrl.refuseSecrets(environment.getOrDefault("ETCD_BACKUP_TO", ""));
            BackupUrl.refusePrivateKeys(environment.getOrDefault("ETCD_BACKUP_RECIPIENTS", ""));
            notices.add(Notice.info("Running: ", Map.of("args", CommandLine.redact(args))));
            if (!line.rest().isEmpty()) {
                throw new IllegalArgumentException("\"" + line.rest().get(0) + "\" is not a valid flag");
            }
            return settings(line.given(), environment, notices);
        } catch (IllegalArgumentException e) {
            notices.add(Notice.warn("failed to verify flags", Map.of("error", String.valueOf(e.getMessage()))));
            return new CommandLineAction.Refusal(notices);
        }
    }

    private CommandLineAction settings(
            Map<String, String> line, Map<String, String> environment, List<Notice> notices) {
        var file = line.getOrDefault(Setting.CONFIG_FILE.flag(), environment.getOrDefault("ETCD_CONFIG_FILE", ""));
        if (!file.isEmpty()) {
            notices.add(Notice.info(
                    "loaded server configuration, other configuration command line flags and environment variables will be ignored if provided",
                    Map.of("path", file)));
            var given = YamlFile.parse(file, content(file), notices);
            given.put(Setting.CONFIG_FILE.flag(), file);
            return run(given, true, notices);
        }
        var given = new LinkedHashMap<>(line);
        var shadowed = Variables.addTo(given, environment, notices);
        new TreeMap<>(environment).forEach((name, value) -> {
            // A shell keeps the carriage returns of a file with Windows line ends.
            if (name.startsWith("ETCD_") && !value.equals(value.stripTrailing())) {
                notices.add(Notice.warn(
                        "the value of an environment variable ends with a space or a carriage return; check its file",
                        Map.of("variable-name", name)));
            }
        });
        if (!shadowed.isEmpty()) {
            notices.add(Notice.fatal(
                    "conflicting environment variable is shadowed by corresponding command-line flag (either unset environment variable or disable flag))",
                    Map.of("environment-variable", shadowed)));
            return new CommandLineAction.Refusal(notices);
        }
        return run(given, false, notices);
    }

    private byte[] content(String file) {
        try {
            return host.read(Path.of(file));
        } catch (IOException e) {
            throw new IllegalArgumentException("open " + file + ": " + FileFailure.reason(e));
        }
    }

    /**
     * Reads settings from a map with the names of flags as its keys. For applications and configuration services.
     *
     * @param given flags with values as on a command line
     * @throws IllegalArgumentException if they contradict each other or are out of bounds
     */
    public CommandLineAction.Run read(Map<String, String> given) {
        return run(normalized(given), true, new ArrayList<>());
    }

    /**
     * Adds the defaults to some settings, without checking that they fit together.
     *
     * @param given flags with values as on a command line
     * @throws IllegalArgumentException if a value is not well-formed
     */
    MemberSettings completed(Map<String, String> given) {
        return Derivation.complete(normalized(given), host, new ArrayList<>());
    }

    /** Checks each value separately and returns the normalized values. */
    Map<String, String> normalized(Map<String, String> given) {
        var values = new LinkedHashMap<String, String>();
        given.forEach((name, text) -> {
            var setting =
                    Setting.named(name).orElseThrow(() -> new IllegalArgumentException("no setting named " + name));
            values.put(name, FlagSyntax.normalize(setting, text, name));
        });
        return values;
    }

    private CommandLineAction.Run run(Map<String, String> given, boolean file, List<Notice> notices) {
        var settings = Derivation.complete(given, host, notices);
        Validation.check(settings, given.keySet(), file);
        notices.addAll(Validation.warnings(given));
        return new CommandLineAction.Run(settings, notices);
    }

    /** Returns the settings as fields of a log line: by the names of flags, typed, without secrets. */
    public Map<String, Object> dump(MemberSettings settings) {
        return SettingsDump.of(settings);
    }
}
