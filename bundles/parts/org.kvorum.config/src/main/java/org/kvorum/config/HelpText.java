// SPDX-License-Identifier: Apache-2.0
package org.kvorum.config;

import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import org.kvorum.settings.Setting;

/** The output of {@code --help}. */
public final class HelpText {
    /** The flags that most members need, each with an example of its value. */
    private static final List<Map.Entry<Setting<?>, String>> COMMON = List.of(
            Map.entry(Setting.NAME, "=m1"),
            Map.entry(Setting.DATA_DIR, "=/var/lib/kvorum"),
            Map.entry(Setting.LISTEN_CLIENT_URLS, "=http://10.0.0.1:2379"),
            Map.entry(Setting.ADVERTISE_CLIENT_URLS, "=http://10.0.0.1:2379"),
            Map.entry(Setting.LISTEN_PEER_URLS, "=http://10.0.0.1:2380"),
            Map.entry(Setting.INITIAL_ADVERTISE_PEER_URLS, "=http://10.0.0.1:2380"),
            Map.entry(
                    Setting.INITIAL_CLUSTER,
                    "=m1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380,m3=http://10.0.0.3:2380"),
            Map.entry(Setting.AUTO_COMPACTION_RETENTION, "=1h"),
            Map.entry(Setting.AUTO_REPAIR, ""),
            Map.entry(Setting.BACKUP_TO, "=s3://bucket/prefix"));

    private HelpText() {}

    /** Returns the usage lines, which are also printed after an invalid command line. */
    public static String usage() {
        return """
                Usage:

                  kvorum [flags]
                    Start a member of Kvorum, a key-value store that is compatible with etcd.

                  kvorum --version
                    Show the version.

                  kvorum -h | --help
                    Show examples and all flags.

                  kvorum --config-file FILE
                    Read the settings from a YAML file. All other flags and environment variables are then ignored.

                  kvorum gateway | grpc-proxy
                    Start a proxy for clients. Each has its own --help.

                  kvorum create-caches
                    Create the JVM caches for a faster startup. Repeat it after an update of Kvorum or the JDK.

                """;
    }

    /** Returns examples, the common flags, and then every flag with its default, by groups. */
    public static String flags() {
        var text = new StringBuilder("""
                Examples:
                  kvorum --data-dir m1
                    Start a cluster of one member, for clients at http://localhost:2379.
                  kvorum --data-dir m1 --backup-to file:///mnt/backup
                    The same, with a continuous backup.
                  ETCD_DATA_DIR=m1 kvorum
                    Each flag can also be set with an environment variable.

                Common flags, with example values for the first of three members:
                """);
        for (var common : COMMON) {
            text.append("  " + common.getKey() + common.getValue() + "\n    "
                    + common.getKey().help() + "\n");
        }
        text.append("\nAll flags follow with their defaults: first those that only Kvorum has, then those of etcd.\n");
        for (var group : EnumSet.complementOf(EnumSet.of(Setting.Group.REMOVED))) {
            text.append('\n').append(group.title()).append(":\n");
            for (var setting : Setting.all()) {
                if (setting.group() == group) {
                    text.append(
                            "  " + setting + " '" + FlagSyntax.defaultOf(setting) + "'\n    " + setting.help() + "\n");
                }
            }
        }
        return text.toString();
    }
}
