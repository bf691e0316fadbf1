// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.framework;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OutOfMemoryHintsTest {
    @Test
    void givesAdviceForEachKindOfMemory() {
        assertThat(OutOfMemoryHints.hint(
                        new OutOfMemoryError("unable to create native thread: possibly out of memory")))
                .contains("more threads");
        assertThat(OutOfMemoryHints.hint(new IllegalStateException(
                        new OutOfMemoryError("Cannot reserve 8388608 bytes of direct buffer memory"))))
                .contains("-XX:MaxDirectMemorySize");
        assertThat(OutOfMemoryHints.hint(new IllegalStateException("broken"))).isNull();
    }
}
