// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.support;

/** For the programs of the distribution that a test runs for only seconds. */
public final class ShortLived {
    /**
     * The value of {@code KVORUM_JAVA_OPTS}. It saves CPU time in a start: no optimizing compiler, and no checksum of
     * the JVM cache. Huge pages save page faults. Not every JVM knows all these options.
     */
    public static final String JAVA_OPTIONS = "-XX:TieredStopAtLevel=1 -XX:+IgnoreUnrecognizedVMOptions"
            + " -XX:-VerifySharedSpaces -XX:+UseTransparentHugePages";

    private ShortLived() {}
}
