// SPDX-License-Identifier: Apache-2.0
package org.kvorum.support.trust;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.security.Principal;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.kvorum.text.ErrorText;

/**
 * Decides who may own a path. Root and the user of this process are trusted; any other user is <em>foreign</em>.
 *
 * <ul>
 *   <li>Code and settings come only from a <em>safe</em> path: every directory and link on the way belongs to a trusted
 *       user, and others can write to none. A sticky directory such as {@code /tmp} may be on the way, because others
 *       cannot replace its entries. The start script has the same rule for the JDK and the cache.
 *   <li>A path is <em>assigned</em> if not just any user can have put it there. It may belong to a service account.
 *   <li>A foreign link is followed only if it gives its owner no further rights.
 * </ul>
 */
public final class TrustedPaths {
    private static final int LINKS_MAX = 40;

    private final Set<Integer> owners = new HashSet<>(Set.of(0));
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
                owners.add(FileEntry.of(place).uid());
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

    static boolean hasOwners(Path path) {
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
            boolean isPrivate = !FileEntry.of(directory).othersSearch();
            for (var path : tree.toList()) {
                if (unsafe.isEmpty() && (!isPrivate || Files.isSymbolicLink(path) || isForeign(path))) {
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
        var entry = FileEntry.of(path, LinkOption.NOFOLLOW_LINKS);
        if (!owners.contains(entry.uid())
                && isForeign(path)
                && !(trustsGroups && FileEntry.of(path.resolveSibling(".")).isSharedWith(entry.gid()))) {
            return Optional.of(path + " belongs to another user");
        }
        if (Files.isSymbolicLink(path) || (isParent && entry.isSticky() && Files.isDirectory(path))) {
            return Optional.empty();
        }
        // Many systems give each user a group of the same name, and let that group write.
        boolean shared = entry.othersWrite()
                || (entry.groupWrites()
                        && !trustsGroups
                        && (entry.uid() == 0 || !name(path, "group").equals(name(path, "owner"))));
        return shared ? Optional.of("other users can write to " + path) : Optional.empty();
    }

    private static String name(Path path, String attribute) throws IOException {
        return ((Principal) Files.getAttribute(path, "posix:" + attribute, LinkOption.NOFOLLOW_LINKS)).getName();
    }

    /** Returns whether a user of a POSIX system is root, or the user of this process. */
    public static boolean isRootOrThisUser(UserPrincipal user) throws IOException {
        // The user of a container often has no name.
        var process = Path.of("/proc/self");
        boolean isThisUser = Files.exists(process)
                ? user.equals(Files.getOwner(process))
                : ProcessHandle.current()
                        .info()
                        .user()
                        .filter(user.getName()::equals)
                        .isPresent();
        return isThisUser
                || user.equals(
                        FileSystems.getDefault().getUserPrincipalLookupService().lookupPrincipalByName("0"));
    }

    /** Returns whether neither root nor the user of this process owns a file. It does not follow a symbolic link. */
    public static boolean isForeign(Path path) throws IOException {
        return hasOwners(path) && !isRootOrThisUser(Files.getOwner(path, LinkOption.NOFOLLOW_LINKS));
    }

    /** Returns whether a symbolic link leads to a file or directory of the link's owner. */
    public static boolean leadsToItsOwner(Path link) throws IOException {
        return Files.exists(link) && Files.getOwner(link).equals(Files.getOwner(link, LinkOption.NOFOLLOW_LINKS));
    }

    /** Returns whether the member may use a symbolic link in its data directory. */
    public boolean mayFollow(Path link, Path data) throws IOException {
        return !isForeign(link)
                || leadsToItsOwner(link)
                // The link may lead to a disk that is not mounted yet.
                || (isAssigned(data) && Files.getOwner(data).equals(Files.getOwner(link, LinkOption.NOFOLLOW_LINKS)))
                || whyUnsafe(link).isEmpty();
    }

    /** Returns the message for a foreign link that the member does not follow, with the command that permits it. */
    public static FileSystemException refusalOf(Path link) {
        return new FileSystemException(
                link.toString(),
                null,
                "it is another user's symbolic link to a file of a different owner; if its target is correct, run:"
                        + " chown -h root " + link);
    }

    /** Returns whether no user can have created or replaced a part of the path just because all users can. */
    public static boolean isAssigned(Path path) throws IOException {
        var absolute = path.toAbsolutePath();
        var existing = absolute.getRoot();
        for (var name : absolute) {
            var next = existing.resolve(name);
            boolean exists = Files.exists(next, LinkOption.NOFOLLOW_LINKS);
            var parent = FileEntry.of(existing);
            if (parent.isOpenToAll() || (parent.othersWrite() && (!exists || isForeign(next)))) {
                return false;
            }
            if (!Files.isDirectory(next)) {
                break;
            }
            existing = next;
        }
        var real = existing.toRealPath();
        return real.equals(existing) || isAssigned(real);
    }

    /** Returns whether a data directory was given to a user, or to a group that the user's member has written in. */
    public static boolean isAssignedTo(Path data, UserPrincipal user) throws IOException {
        if (!isAssigned(data)) {
            return false;
        }
        var real = data.toRealPath();
        for (var parent = real.getParent(); parent != null; parent = parent.getParent()) {
            // Only root can have given it to a user, as systemd does for DynamicUser, with other IDs inside the unit.
            var entry = FileEntry.of(parent);
            if (entry.uid() == 0 && !entry.groupSearches() && !entry.othersSearch()) {
                return true;
            }
        }
        if (Files.getOwner(real).equals(user)) {
            return true;
        }
        var member = real.resolve("member");
        return FileEntry.of(real)
                        .isSharedWith(
                                FileEntry.of(member, LinkOption.NOFOLLOW_LINKS).gid())
                && Files.getOwner(member, LinkOption.NOFOLLOW_LINKS).equals(user);
    }

    /** An {@code emptyDir} of Kubernetes has no sticky bit, but only the containers that mount it can reach it. */
    public static boolean isVolume(Path directory) throws IOException {
        return Files.isDirectory(directory)
                && !Files.getAttribute(directory, "unix:dev")
                        .equals(Files.getAttribute(directory.resolve(".."), "unix:dev"));
    }
}
