// SPDX-License-Identifier: Apache-2.0
package org.kvorum.launcher.framework;

import java.io.ByteArrayInputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.kvorum.itests.support.SavedTexts;

/** The configurations of plugins, as editors save them. */
final class ConfigurationFilesTest {
    @Test
    void noFormIsMisreadWithoutAWarning() throws Exception {
        SavedTexts.check("plugin.cfg", "prefix=données/\n# é\nttl=5\n", content -> {
            ConfigurationFiles.requireClean("plugin.cfg", content);
            var properties = new Properties();
            properties.load(new InputStreamReader(new ByteArrayInputStream(content), StandardCharsets.UTF_8));
            return properties;
        });
    }
}
