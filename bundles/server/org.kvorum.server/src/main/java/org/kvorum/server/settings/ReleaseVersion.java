// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.settings;

import java.util.Optional;
import java.util.regex.Pattern;
import org.kvorum.api.member.KvorumMember;

/** A version with its major and minor number. The cluster version ignores the patch number. */
public record ReleaseVersion(int major, int minor) implements Comparable<ReleaseVersion> {
    /** The version of a cluster until all of its members have reported theirs. */
    public static final ReleaseVersion LOWEST = new ReleaseVersion(3, 0);

    /**
     * The lowest version of other members that can apply everything this member proposes. Older ones stop at unknown
     * entries.
     */
    public static final ReleaseVersion SUPPORTED_LOWEST = new ReleaseVersion(3, 5);

    /** The lowest version of the database format that members report. */
    private static final ReleaseVersion STORAGE_LOWEST = new ReleaseVersion(3, 5);

    private static final Pattern FULL =
            Pattern.compile("(0|[1-9][0-9]{0,8})\\.(0|[1-9][0-9]{0,8})\\.(0|[1-9][0-9]{0,17})([-+][0-9A-Za-z.+-]+)?");

    /** Returns this server's version. */
    public static ReleaseVersion own() {
        return parse(KvorumMember.ETCD_VERSION).orElseThrow();
    }

    /** Parses a version of three numbers with an optional suffix; empty if the text is invalid. */
    public static Optional<ReleaseVersion> parse(String text) {
        var match = FULL.matcher(text);
        return match.matches()
                ? Optional.of(new ReleaseVersion(Integer.parseInt(match.group(1)), Integer.parseInt(match.group(2))))
                : Optional.empty();
    }

    /** Parses a version like {@link #parse}, or one of only two numbers. */
    public static Optional<ReleaseVersion> parseShort(String text) {
        return parse(text).or(() -> parse(text + ".0"));
    }

    /** Returns the version of the database format in a cluster of this version. */
    public ReleaseVersion storage() {
        return compareTo(STORAGE_LOWEST) < 0 ? STORAGE_LOWEST : this;
    }

    /** Returns the previous minor version. */
    public ReleaseVersion previous() {
        return new ReleaseVersion(major, minor - 1);
    }

    /** Returns both numbers, for example {@code 3.6}. */
    public String brief() {
        return major + "." + minor;
    }

    @Override
    public int compareTo(ReleaseVersion other) {
        return major != other.major ? Integer.compare(major, other.major) : Integer.compare(minor, other.minor);
    }

    /** Returns the version as written to the log, for example {@code 3.6.0}. */
    @Override
    public String toString() {
        return major + "." + minor + ".0";
    }
}
