// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi.brought.guide;

import java.nio.file.Path;
import org.kvorum.spi.PluginContext;
import org.kvorum.spi.backup.BackupTarget;
import org.kvorum.spi.backup.ObjectStore;
import org.osgi.service.component.annotations.Component;

/** Keeps backups in a directory. */
@Component(property = BackupTarget.SCHEME + "=plain")
public final class PlainTarget implements BackupTarget {
    @Override
    public String scheme() {
        return "plain";
    }

    @Override
    public ObjectStore open(String url, PluginContext context) {
        if (!url.startsWith("plain:///")) {
            throw new IllegalArgumentException("expected plain:///DIRECTORY");
        }
        return new PlainObjects(Path.of(url.substring("plain://".length())));
    }
}
