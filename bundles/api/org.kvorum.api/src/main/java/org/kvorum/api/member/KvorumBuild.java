// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Properties;

/**
 * Identifies a build of Kvorum. The version of etcd that it is compatible with is {@link KvorumMember#ETCD_VERSION}.
 *
 * @param version the Maven version, such as {@code 0.1.0}
 * @param commit the first 8 digits of the Git commit; {@code unknown} if the sources did not come from Git
 */
public record KvorumBuild(String version, String commit) {
    private static final String UNKNOWN = "unknown";

    /** The build of this code. */
    public static final KvorumBuild CURRENT = read();

    /** The POM of this bundle writes the file. It is missing if the classes were compiled without Maven. */
    private static KvorumBuild read() {
        var properties = new Properties();
        try (var file = KvorumBuild.class.getResourceAsStream("build.properties")) {
            if (file != null) {
                properties.load(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new KvorumBuild(properties.getProperty("version", UNKNOWN), properties.getProperty("commit", UNKNOWN));
    }

    /** Returns both values for operators, such as {@code 0.1.0 (1a2b3c4d)}. */
    public String text() {
        return version + " (" + commit + ")";
    }
}
