// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.help;

import java.util.List;

/** The groups in which the help of the executable lists its commands. */
enum Group {
    /** Keys and what happens to them. */
    KEYS("Keys", "put get del txn watch lease compaction"),
    /** Earlier states of keys. */
    HISTORY("History and undo", "history diff undo"),
    /** Coordination of applications. */
    COORDINATION("Locks and elections", "lock elect"),
    /** Members and their storage. */
    CLUSTER("Cluster", "doctor member endpoint move-leader snapshot defrag alarm downgrade"),
    /** Access control. */
    ACCESS("Authentication and RBAC", "user role auth"),
    /** All other commands. */
    TOOLS("Tools", "make-mirror check completion options version help");

    private final String title;
    /** The names with spaces between them: an enum must be immutable, which no list is to the compiler. */
    private final String names;

    Group(String title, String names) {
        this.title = title;
        this.names = names;
    }

    /** Returns the title in help texts. */
    String title() {
        return title;
    }

    /** Returns the names of its commands, in the order in which help lists them. */
    List<String> names() {
        return List.of(names.split(" ", -1));
    }
}
