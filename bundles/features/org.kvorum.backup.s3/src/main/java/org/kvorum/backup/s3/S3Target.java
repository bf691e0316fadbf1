// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.s3;

import org.kvorum.spi.PluginContext;
import org.kvorum.spi.backup.BackupTarget;
import org.kvorum.spi.backup.ObjectStore;
import org.osgi.service.component.annotations.Component;

/** Keeps backups in a bucket. The credentials come from the usual chain of the AWS SDK. */
@Component(property = BackupTarget.SCHEME + "=" + S3Target.S3)
public final class S3Target implements BackupTarget {
    static final String S3 = "s3";

    /** Called by the framework and by the service loader. */
    public S3Target() {}

    @Override
    public String scheme() {
        return S3;
    }

    @Override
    public ObjectStore open(String url, PluginContext context) {
        var variables = System.getenv();
        var location = S3Location.parse(url, variables);
        return new LazyStore(location.toString(), () -> S3Objects.connect(location, variables));
    }
}
