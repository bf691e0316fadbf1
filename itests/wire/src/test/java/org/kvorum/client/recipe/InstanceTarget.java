// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kvorum.api.client.KvEntry;
import org.kvorum.bytes.Bytes;
import org.kvorum.itests.wire.FuzzTarget;
import org.kvorum.text.Json;

/** The value of a service instance. One that is accepted must be the same after it was written and read again. */
public final class InstanceTarget implements FuzzTarget {
    @Override
    public void run(byte[] input) {
        parse(Bytes.wrap(input)).ifPresent(instance -> {
            // A lone surrogate has no form in UTF-8.
            var address = Bytes.utf8(instance.address()).toStringUtf8();
            var again = "{\"Addr\":" + Json.encode(address) + ",\"Metadata\":" + instance.metadata() + "}";
            assertThat(parse(Bytes.utf8(again)))
                    .contains(new ServiceDiscovery.Instance(instance.key(), address, instance.metadata()));
        });
    }

    private static Optional<ServiceDiscovery.Instance> parse(Bytes value) {
        return InstanceParser.parse(new KvEntry(Bytes.utf8("k"), value, 1, 1, 1, 0));
    }

    @Override
    public long allowedBytes(byte[] input) {
        return (64 << 10) + 1024L * input.length;
    }

    @Override
    public List<byte[]> seeds() {
        return Stream.of(
                        "{\"Op\":0,\"Addr\":\"a:1\",\"Metadata\":null}",
                        " {\"addr\":\"\\u00e4\\n\",\"METADATA\":{\"a\":[1.5e-3,true,false,{}]},\"op\":null}",
                        "{\"Metadata\":" + "[".repeat(100_000),
                        "{\"Addr\":\"" + "\\\\a".repeat(100_000) + "\"}")
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .toList();
    }
}
