// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.trust;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.UserPrincipal;
import org.jspecify.annotations.Nullable;
import org.kvorum.settings.MemberSettings;
import org.kvorum.text.PortableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Limits what other users can do with a data directory that is open to them. It never prevents a start. */
public final class OpenDataDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(OpenDataDirectory.class);

    private static final int OTHERS_WRITE = 0x02;
    private static final int STICKY = 0x200;
    private static final int PERMISSIONS = 0xfff;

    private OpenDataDirectory() {}

    /** Call this before the member opens its files. */
    public static void protect(MemberSettings settings, TrustedPaths trust) {
        var data = settings.dataDirectory();
        if (!PortableFiles.isPosix(data) || !Files.isDirectory(data)) {
            return;
        }
        var rule = trust.forData();
        UserPrincipal owner = null;
        try {
            var real = data.toRealPath();
            boolean isAssigned = rule.whyUnsafe(real.resolve("..").normalize()).isEmpty()
                    && rule.whyUnsafe(data.toAbsolutePath().resolve("..").normalize())
                            .isEmpty();
            owner = isAssigned ? Files.getOwner(real) : null;
            close(real, rule);
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("cannot change the permissions of the data directory");
        }
        removeLinks(settings.ownDirectory().toAbsolutePath(), true, owner, rule);
    }

    /** Returns how to make the stored configurations trusted. */
    public static String advice(MemberSettings settings) {
        var data = settings.dataDirectory().toAbsolutePath();
        var user = System.getProperty("user.name");
        try {
            user = Files.getOwner(Path.of("/proc/self")).getName();
        } catch (IOException e) {
            // only Linux has this file, and can run a process as a user without a name
        }
        return "check or delete the files in this path, then run 'chown -R " + user + " " + data + " && chmod -R o-w "
                + data + "', and restart; other users must not own or be able to write to a parent directory either";
    }

    /** Keeps other users from renaming {@code member}. A sticky directory does that itself, and may be {@code /tmp}. */
    private static void close(Path data, TrustedPaths trust) throws IOException {
        int mode = (Integer) Files.getAttribute(data, "unix:mode") & PERMISSIONS;
        if ((mode & (OTHERS_WRITE | STICKY)) != OTHERS_WRITE
                || trust.whyUnsafeForNewFiles(data.resolveSibling(".")).isPresent()
                || PortableFiles.isForeign(data)) {
            return;
        }
        Files.setAttribute(data, "unix:mode", mode & ~OTHERS_WRITE);
        var member = data.resolve("member");
        if (Files.exists(member, LinkOption.NOFOLLOW_LINKS)
                && PortableFiles.isForeign(member)
                && Files.getAttribute(member, "unix:gid", LinkOption.NOFOLLOW_LINKS)
                        .equals(Files.getAttribute(data, "unix:gid"))) {
            // Any user may have created it, and inherited the group. It must not pass for a file of that group now.
            Files.setAttribute(data, "unix:mode", mode);
        } else {
            LOG.atWarn()
                    .addKeyValue("data-dir", data)
                    .log("removed the write permission of other users from the data directory (chmod o-w)");
        }
    }

    /**
     * Storage engines follow the links in their directories, so other users could choose the files that they write.
     *
     * @param owner the user who was given the data directory, and whose links may lead to a disk that is not mounted
     *     yet; {@code null} if any user could have created it
     */
    private static void removeLinks(Path path, boolean follow, @Nullable UserPrincipal owner, TrustedPaths trust) {
        try {
            if (Files.isSymbolicLink(path)
                    && PortableFiles.isForeign(path)
                    && !PortableFiles.leadsToItsOwner(path)
                    && !Files.getOwner(path, LinkOption.NOFOLLOW_LINKS).equals(owner)
                    && trust.whyUnsafe(path).isPresent()) {
                remove(path);
            } else if (follow ? Files.isDirectory(path) : Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
                try (var children = Files.newDirectoryStream(path)) {
                    children.forEach(child -> removeLinks(child, false, owner, trust));
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            LOG.atDebug().setCause(e).log("cannot check the data directory for symbolic links");
        }
    }

    /** Checks and deletes the link in the open directory, because its path could meanwhile lead to any other. */
    private static void remove(Path link) throws IOException {
        var target = Files.readSymbolicLink(link);
        try (var directory = Files.newDirectoryStream(link.resolveSibling("."))) {
            if (directory instanceof SecureDirectoryStream<Path> secure) {
                var found = secure.getFileAttributeView(
                                link.getFileName(), PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                        .readAttributes();
                if (!found.isSymbolicLink() || PortableFiles.isRootOrThisUser(found.owner())) {
                    return;
                }
                secure.deleteFile(link.getFileName());
            } else {
                Files.delete(link);
            }
        }
        LOG.atWarn()
                .addKeyValue("path", link)
                .addKeyValue("target", target)
                .log("removing a symbolic link of another user");
    }
}
