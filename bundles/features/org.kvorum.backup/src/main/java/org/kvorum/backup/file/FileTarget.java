// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.file;

import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.kvorum.api.env.Environment;
import org.kvorum.spi.PluginContext;
import org.kvorum.spi.backup.BackupTarget;
import org.kvorum.spi.backup.ObjectStore;
import org.kvorum.text.Url;
import org.osgi.service.component.annotations.Component;

/** Keeps backups in a directory. Several members may share it, if they run as the same user. */
@Component(property = BackupTarget.SCHEME + "=" + FileTarget.FILE)
public final class FileTarget implements BackupTarget {
    static final String FILE = "file";

    private final Set<Path> seen = ConcurrentHashMap.newKeySet();

    /** Called by the framework and by the service loader. */
    public FileTarget() {}

    @Override
    public String scheme() {
        return FILE;
    }

    @Override
    public ObjectStore open(String url, PluginContext context) {
        if (!url.startsWith("file:///") || url.contains("?") || url.contains("#")) {
            throw new IllegalArgumentException(
                    "expected file:///DIRECTORY, with three slashes and without a query, such as file:///mnt/backup");
        }
        return new FileObjects(Path.of(Url.parse(url).path()).normalize(), Environment.of(context), seen);
    }
}
