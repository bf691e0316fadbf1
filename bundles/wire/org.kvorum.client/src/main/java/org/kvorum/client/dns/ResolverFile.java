// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.dns;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads the search domains from the configuration file of the system's resolver. As in etcd, they are appended to short
 * names.
 */
final class ResolverFile {
    private ResolverFile() {}

    /** Returns the search domains; none if the file cannot be read. */
    static List<String> searchDomains(Path file) {
        try {
            return searchDomains(Files.readString(file));
        } catch (IOException e) {
            return List.of();
        }
    }

    /** Returns the search domains in the text of the file. The last line with search domains counts. */
    static List<String> searchDomains(String text) {
        List<String> domains = List.of();
        for (var line : text.split("\n", -1)) {
            var words = line.strip().split("\\s+", -1);
            if (words.length > 1 && (words[0].equals("search") || words[0].equals("domain"))) {
                domains = List.of(words).subList(1, words.length);
            }
        }
        return domains.stream()
                .map(SrvRecord::withoutDot)
                .filter(domain -> !domain.isEmpty())
                .toList();
    }
}
