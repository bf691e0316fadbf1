// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi.brought.guide;

import java.nio.file.Path;
import org.kvorum.api.backup.store.BackupTarget;
import org.kvorum.api.backup.store.ObjectStore;
import org.kvorum.api.env.Environment;
import org.osgi.service.component.annotations.Component;

/** Keeps backups in a directory. */
@Component(property = BackupTarget.SCHEME + "=plain")
public final class PlainTarget implements BackupTarget {
    @Override
    public String scheme() {
        return "plain";
    }

    @Override
    public ObjectStore open(String url, Environment environment) {
        if (!url.startsWith("plain:///")) {
            throw new IllegalArgumentException("expected plain:///DIRECTORY");
        }
        return new PlainObjects(Path.of(url.substring("plain://".length())));
    }
}
