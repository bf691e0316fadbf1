// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.start;

import java.util.List;
import org.kvorum.api.assembly.PartMissingException;
import org.kvorum.api.assembly.PartSource;

/** Parts that exist already. Each stands for all service interfaces that it implements. */
public record PartList(List<Object> all) implements PartSource {
    @Override
    public <T> T part(Class<T> port) {
        return parts(port).stream()
                .findFirst()
                .orElseThrow(() -> new PartMissingException("no implementation of " + port.getName() + " was found"));
    }

    @Override
    public <T> List<T> parts(Class<T> port) {
        return all.stream().filter(port::isInstance).map(port::cast).toList();
    }
}
