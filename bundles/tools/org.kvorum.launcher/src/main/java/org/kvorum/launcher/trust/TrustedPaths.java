// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.trust;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.Principal;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.kvorum.text.ErrorText;
import org.kvorum.text.PortableFiles;

/**
 * Decides whether code may come from a path. Only root and the user of this process may be able to change it: every
 * directory and link on the way belongs to one of them, and others can write to none. A sticky directory such as
 * {@code /tmp} may be on the way, because others cannot replace its entries. The start script has the same rule for the
 * cache.
 */
public final class TrustedPaths {
    private static final int GROUP_WRITES = 0x10;
    private static final int OTHERS_WRITE = 0x02;
    private static final int OTHERS_SEARCH = 0x01;
    private static final int STICKY = 0x200;
    private static final int LINKS_MAX = 40;

    private final Set<Object> owners = new HashSet<>(Set.of(0));
    private final Path home;
    private final boolean trustsGroups;

    /**
     * Creates the rule.
     *
     * @param home the directory of the distribution. It is trusted with its parents and its owner, because they decide
     *     about the executable itself
     */
    public TrustedPaths(Path home) throws IOException {
        this.home = home.toRealPath();
        this.trustsGroups = false;
        // In a user namespace, root is the owner of the root directory.
        for (var place : List.of(this.home, this.home.getRoot(), Path.of("/proc/self"))) {
            if (hasOwners(place) && Files.exists(place)) {
                owners.add(Files.getAttribute(place, "unix:uid"));
            }
        }
    }

    private TrustedPaths(TrustedPaths strict) {
        this.home = strict.home;
        this.trustsGroups = true;
        owners.addAll(strict.owners);
    }

    /**
     * Returns the rule for a data directory. It also trusts a group that may write to a directory, and so the owners of
     * that group's files in it: a volume with {@code fsGroup} is used by changing users.
     */
    public TrustedPaths forData() {
        return new TrustedPaths(this);
    }

    private static boolean hasOwners(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix");
    }

    /** Returns why others could change a file, or the content of a directory; nothing if they cannot. */
    public Optional<String> whyUnsafe(Path path) {
        return whyUnsafe(path, false);
    }

    /**
     * Returns why others could replace a file that this process creates in a directory, which need not exist yet;
     * nothing if they cannot.
     */
    public Optional<String> whyUnsafeForNewFiles(Path directory) {
        return whyUnsafe(directory, true);
    }

    /** Like {@link #whyUnsafe(Path)}, for a directory with everything in it. */
    public Optional<String> whyTreeIsUnsafe(Path directory) {
        var unsafe = whyUnsafe(directory);
        if (unsafe.isPresent() || !hasOwners(directory)) {
            return unsafe;
        }
        try (var tree = Files.walk(directory.toRealPath())) {
            // With umask 0, the files in a private directory are writable for all, but unreachable.
            boolean isPrivate = ((Integer) Files.getAttribute(directory, "unix:mode") & OTHERS_SEARCH) == 0;
            for (var path : tree.toList()) {
                if (unsafe.isEmpty() && (!isPrivate || Files.isSymbolicLink(path) || PortableFiles.isForeign(path))) {
                    unsafe = whyUnsafe(path);
                }
            }
            return unsafe;
        } catch (IOException | UncheckedIOException e) {
            return Optional.of("its content is unknown: " + ErrorText.of(e));
        }
    }

    private Optional<String> whyUnsafe(Path path, boolean parentsOnly) {
        if (!hasOwners(path)) {
            return Optional.empty();
        }
        var names = new ArrayDeque<Path>();
        path.toAbsolutePath().forEach(names::add);
        var current = home.getRoot();
        try {
            for (int links = 0; !names.isEmpty(); ) {
                var next = current.resolve(names.remove()).normalize();
                if (parentsOnly && !Files.exists(next, LinkOption.NOFOLLOW_LINKS)) {
                    break;
                }
                boolean leadsHome =
                        home.startsWith(next) && next.resolve(rest(names)).startsWith(home);
                var unsafe =
                        leadsHome ? Optional.<String>empty() : whyEntryIsUnsafe(next, parentsOnly || !names.isEmpty());
                if (unsafe.isPresent()) {
                    return unsafe;
                }
                if (!Files.isSymbolicLink(next)) {
                    current = next;
                } else if (++links > LINKS_MAX) {
                    return Optional.of(path + " has too many links");
                } else {
                    var target = Files.readSymbolicLink(next);
                    current = target.isAbsolute() ? home.getRoot() : current;
                    for (int i = target.getNameCount() - 1; i >= 0; i--) {
                        names.addFirst(target.getName(i));
                    }
                }
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("its owner is unknown: " + ErrorText.of(e));
        }
    }

    private static Path rest(Collection<Path> names) {
        return names.stream().reduce(Path.of(""), Path::resolve).normalize();
    }

    private Optional<String> whyEntryIsUnsafe(Path path, boolean isParent) throws IOException {
        var facts = Files.readAttributes(path, "unix:uid,gid,mode", LinkOption.NOFOLLOW_LINKS);
        int mode = (Integer) Objects.requireNonNull(facts.get("mode"));
        boolean sticky = (mode & STICKY) != 0 && Files.isDirectory(path);
        var owner = facts.get("uid");
        if (!owners.contains(owner)
                && !name(path, "owner").equals(System.getProperty("user.name"))
                && !(trustsGroups && isSharedWith(path.resolveSibling("."), facts.get("gid")))) {
            return Optional.of(path + " belongs to another user");
        }
        if (Files.isSymbolicLink(path) || (sticky && isParent)) {
            return Optional.empty();
        }
        // Many systems give each user a group of the same name, and let that group write.
        boolean shared = (mode & OTHERS_WRITE) != 0
                || ((mode & GROUP_WRITES) != 0
                        && !trustsGroups
                        && (Objects.equals(owner, 0) || !name(path, "group").equals(name(path, "owner"))));
        return shared ? Optional.of("other users can write to " + path) : Optional.empty();
    }

    /** Returns whether a group can write to a directory, but not all users can. */
    private static boolean isSharedWith(Path directory, @Nullable Object group) throws IOException {
        int mode = (Integer) Files.getAttribute(directory, "unix:mode");
        return (mode & (GROUP_WRITES | OTHERS_WRITE)) == GROUP_WRITES
                && Files.getAttribute(directory, "unix:gid").equals(group);
    }

    private static String name(Path path, String attribute) throws IOException {
        return ((Principal) Files.getAttribute(path, "posix:" + attribute, LinkOption.NOFOLLOW_LINKS)).getName();
    }
}
