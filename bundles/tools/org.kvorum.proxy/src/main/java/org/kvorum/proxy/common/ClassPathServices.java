// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.common;

import java.util.ServiceLoader;

/** Finds the parts of an executable on the class path. */
public final class ClassPathServices {
    private ClassPathServices() {}

    /**
     * Returns the first implementation of an interface.
     *
     * @throws IllegalStateException if there is none
     */
    public static <T> T load(Class<T> port) {
        return ServiceLoader.load(port)
                .findFirst()
                .orElseThrow(() ->
                        new IllegalStateException("no implementation of " + port.getName() + " is on the class path"));
    }
}
