// SPDX-License-Identifier: Apache-2.0
package example.greeting;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.net.URI;
import org.junit.jupiter.api.Test;
import org.kvorum.client.KvorumClient;
import org.kvorum.junit.KvorumTest;

@KvorumTest(members = 3)
class GreetingTest {
    @Test
    void writes(URI endpoint) {
        try (var client = KvorumClient.connect(endpoint.toString())) {
            client.keyValue().put("greeting", "hello").join();
        }
    }

    @Test
    void worksWithJetcd(URI endpoint) {
        var key = ByteSequence.from("jetcd", UTF_8);
        try (var client = Client.builder().endpoints(endpoint).build()) {
            client.getKVClient().put(key, key).join();
            assertEquals(1, client.getKVClient().get(key).join().getCount());
        }
    }
}
