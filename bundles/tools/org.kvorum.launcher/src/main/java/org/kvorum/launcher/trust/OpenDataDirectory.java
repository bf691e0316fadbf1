// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.trust;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;
import org.kvorum.support.trust.FileEntry;
import org.kvorum.support.trust.GuardedFiles;
import org.kvorum.support.trust.TrustedPaths;
import org.kvorum.text.PortableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits what other users can do with a data directory that is open to them. Finding out changes nothing, so that a
 * member that refuses to start leaves the directory as it was.
 */
public final class OpenDataDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(OpenDataDirectory.class);

    /** The files in {@code member/kvorum} that the member replaces by itself, without following a link. */
    private static final Pattern REPLACED = Pattern.compile(".*\\.(tmp|hint)|lock|shell|cache-.*");

    private final Path data;
    private final TrustedPaths trust;

    /** The links of other users in a directory that no member has used. They cannot lead to its data. */
    private final List<Path> planted = new ArrayList<>();

    private volatile @Nullable Closed closed;

    /** The directory whose mode was changed, and its former mode. */
    private record Closed(Path directory, int mode) {}

    private OpenDataDirectory(Path data, TrustedPaths trust) {
        this.data = data;
        this.trust = trust;
    }

    /**
     * Looks for links through which other users could choose the files that a storage engine writes.
     *
     * @throws FileSystemException if such a link may also be an operator's link to data
     */
    public static OpenDataDirectory inspect(MemberSettings settings, TrustedPaths trust) throws FileSystemException {
        var found = new OpenDataDirectory(settings.dataDirectory().toAbsolutePath(), trust.forData());
        var own = settings.ownDirectory().toAbsolutePath();
        var links = new ArrayList<Path>();
        if (PortableFiles.isPosix(own)) {
            found.findLinks(own, true, links);
        }
        // The WAL may be on a disk that is not mounted yet, or lost.
        boolean unused = settings.get(Setting.WAL_DIR).isEmpty()
                && Files.notExists(own.resolveSibling("wal"), LinkOption.NOFOLLOW_LINKS)
                && !Files.isRegularFile(own.resolve("engine"), LinkOption.NOFOLLOW_LINKS);
        for (var link : links) {
            if (unused && !link.equals(own)) {
                found.planted.add(link);
            } else if (!REPLACED.matcher(own.relativize(link).toString()).matches() || !own.equals(link.getParent())) {
                throw TrustedPaths.refusalOf(link);
            }
        }
        return found;
    }

    private void findLinks(Path path, boolean follow, List<Path> links) {
        try {
            if (Files.isSymbolicLink(path) && !trust.mayFollow(path, data)) {
                links.add(path);
            } else if (follow ? Files.isDirectory(path) : Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
                try (var children = Files.newDirectoryStream(path)) {
                    children.forEach(child -> findLinks(child, false, links));
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            LOG.atDebug().setCause(e).log("cannot check the data directory for symbolic links");
        }
    }

    /** Returns whether {@link #protect} removes this file. */
    public boolean isPlanted(Path file) {
        return planted.contains(file.toAbsolutePath());
    }

    /** Call this before the member opens its files. */
    public void protect() throws IOException {
        for (var link : planted) {
            LOG.atWarn()
                    .addKeyValue("path", link)
                    .addKeyValue("target", Files.readSymbolicLink(link))
                    .log("removing a symbolic link of another user");
            GuardedFiles.delete(link);
        }
        try {
            if (PortableFiles.isPosix(data) && Files.isDirectory(data)) {
                close(data.toRealPath());
            }
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("cannot change the permissions of the data directory");
        }
    }

    /** Restores the mode that {@link #protect} has changed, after the member has refused to start. */
    public void restore() {
        var changed = closed;
        try {
            if (changed != null) {
                Files.setAttribute(changed.directory, "unix:mode", changed.mode);
            }
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("cannot restore the permissions of the data directory");
        }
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
    private void close(Path real) throws IOException {
        var entry = FileEntry.of(real);
        if (!entry.isOpenToAll()
                || trust.whyUnsafeForNewFiles(real.resolveSibling(".")).isPresent()
                || TrustedPaths.isForeign(real)
                || hasForeignMember(real)) {
            return;
        }
        Files.setAttribute(real, "unix:mode", entry.closedPermissions());
        if (hasForeignMember(real)) {
            // It was replaced just now.
            Files.setAttribute(real, "unix:mode", entry.mode());
        } else {
            closed = new Closed(real, entry.mode());
            LOG.atWarn()
                    .addKeyValue("data-dir", real)
                    .log("removed the write permission of other users from the data directory (chmod o-w)");
        }
    }

    /** Any user may have created it. In a closed directory, it would pass for one that was given to its owner. */
    private static boolean hasForeignMember(Path real) throws IOException {
        var member = real.resolve("member");
        return Files.exists(member, LinkOption.NOFOLLOW_LINKS) && TrustedPaths.isForeign(member);
    }
}
