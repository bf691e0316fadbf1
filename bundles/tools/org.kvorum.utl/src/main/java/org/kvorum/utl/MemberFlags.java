// SPDX-License-Identifier: Apache-2.0
package org.kvorum.utl;

import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.Values;
import org.kvorum.cli.flags.Flag;
import org.kvorum.cli.flags.Kind;
import org.kvorum.cli.text.GoQuote;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.text.Url;

/** The flags that describe a member, and the settings that they give. */
final class MemberFlags {
    static final Flag DATA_DIR =
            Flag.text("data-dir", "", "data directory of the stopped member").taking("DIRECTORY");
    static final Flag WAL_DIR = Flag.text("wal-dir", "", "its WAL directory, if that is outside the data directory")
            .taking("DIRECTORY");

    private static final String PEER_URL = "http://localhost:2380";

    private MemberFlags() {}

    /** Returns these flags, followed by those for a member that is restored. */
    static Flag[] withNewMember(Flag... others) {
        return Stream.concat(
                        Stream.of(others),
                        Stream.of(
                                Flag.text("data-dir", "", "data directory to create (default NAME.etcd)")
                                        .taking("DIRECTORY"),
                                WAL_DIR,
                                Flag.text("name", "default", "name of the member")
                                        .taking("NAME"),
                                Flag.text("initial-cluster", "default=" + PEER_URL, "all members")
                                        .taking("LIST"),
                                Flag.text(
                                        "initial-cluster-token",
                                        "etcd-cluster",
                                        "token for unique cluster and member IDs"),
                                Flag.text("initial-advertise-peer-urls", PEER_URL, "peer URLs of the member")
                                        .taking("LIST"),
                                Flag.of(
                                        "initial-memory-map-size",
                                        Kind.COUNT,
                                        "10737418240",
                                        "accepted for compatibility; has no effect")))
                .toArray(Flag[]::new);
    }

    /** Returns the settings of a member that is restored. */
    static MemberSettings newMember(Values flags) {
        var cluster = Stream.of(flags.text("initial-cluster").split(",", -1))
                .map(pair -> {
                    int url = pair.indexOf('=') + 1;
                    return pair.substring(0, url) + url(pair.substring(url));
                })
                .collect(Collectors.joining(","));
        var urls = Stream.of(flags.text("initial-advertise-peer-urls").split(",", -1))
                .map(MemberFlags::url)
                .toList();
        return stopped(flags, flags.text("data-dir"))
                .with(Setting.NAME, flags.text("name"))
                .with(Setting.INITIAL_CLUSTER, cluster)
                .with(Setting.INITIAL_CLUSTER_TOKEN, flags.text("initial-cluster-token"))
                .with(Setting.INITIAL_ADVERTISE_PEER_URLS, urls);
    }

    private static String url(String text) {
        try {
            return Url.ofMember(text).text();
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(CommandFailure.ERROR, String.valueOf(e.getMessage()));
        }
    }

    /** Returns the settings of the member in {@code --data-dir}, which is required. */
    static MemberSettings stopped(Values flags) {
        require(flags, "data-dir");
        return stopped(flags, flags.text("data-dir"));
    }

    /** Returns the settings of the member in a directory. */
    static MemberSettings stopped(Values flags, String directory) {
        return MemberSettings.DEFAULTS.with(Setting.DATA_DIR, directory).with(Setting.WAL_DIR, flags.text("wal-dir"));
    }

    /** Fails as etcdutl does if one of the flags is missing. */
    static void require(Values flags, String... names) {
        var missing = Stream.of(names)
                .filter(name -> flags.text(name).isEmpty())
                .map(GoQuote::quote)
                .collect(Collectors.joining(", "));
        if (!missing.isEmpty()) {
            throw new CommandFailure(CommandFailure.ERROR, "required flag(s) " + missing + " not set");
        }
    }

    /** Returns whether {@code --initial-cluster} lists only one member. */
    static boolean isAlone(MemberSettings member) {
        return Stream.of(member.get(Setting.INITIAL_CLUSTER).split(",", -1))
                        .map(pair -> pair.split("=", 2)[0])
                        .distinct()
                        .count()
                == 1;
    }
}
