// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.osgi.brought.singleton;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

/** An ordinary component. At each activation, it appends its condition to a file beside the data directory. */
@Component(name = "journal")
public final class Journal {
    @Activate
    public Journal(BundleContext context, Map<String, Object> properties) throws IOException {
        Files.writeString(
                Path.of(context.getProperty("kvorum.config.data-dir") + ".journal"),
                properties.get("osgi.ds.satisfying.condition.target") + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }
}
