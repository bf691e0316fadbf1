// SPDX-License-Identifier: Apache-2.0
package org.kvorum.support.trust;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The owner and the mode of a file on a POSIX system, read at once. */
public record FileEntry(int uid, int gid, int mode) {
    private static final int PERMISSIONS = 0xfff;
    private static final int STICKY = 0x200;
    private static final int GROUP_WRITES = 0x10;
    private static final int GROUP_SEARCHES = 0x08;
    private static final int OTHERS_WRITE = 0x02;
    private static final int OTHERS_SEARCH = 0x01;

    /** Reads the entry of a file. */
    public static FileEntry of(Path path, LinkOption... options) throws IOException {
        var facts = Files.readAttributes(path, "unix:uid,gid,mode", options);
        return new FileEntry(number(facts.get("uid")), number(facts.get("gid")), number(facts.get("mode")));
    }

    private static int number(@Nullable Object attribute) {
        return (Integer) Objects.requireNonNull(attribute);
    }

    /** Returns whether all users can create files in this directory, and replace those of others. */
    public boolean isOpenToAll() {
        return othersWrite() && !isSticky();
    }

    /** Returns the permissions of the file without {@code o+w}. */
    public int closedPermissions() {
        return mode & PERMISSIONS & ~OTHERS_WRITE;
    }

    boolean isSticky() {
        return (mode & STICKY) != 0;
    }

    boolean groupWrites() {
        return (mode & GROUP_WRITES) != 0;
    }

    boolean groupSearches() {
        return (mode & GROUP_SEARCHES) != 0;
    }

    boolean othersWrite() {
        return (mode & OTHERS_WRITE) != 0;
    }

    boolean othersSearch() {
        return (mode & OTHERS_SEARCH) != 0;
    }

    /** Returns whether this group can write to the directory, but not all users can. */
    boolean isSharedWith(int group) {
        return groupWrites() && !othersWrite() && gid == group;
    }
}
