// SPDX-License-Identifier: Apache-2.0
package example.shop;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.util.concurrent.CompletableFuture;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** Serves the keys of an etcd cluster. It knows nothing of Kvorum. */
@SpringBootApplication
@RestController
public class Shop implements AutoCloseable {
    private final Client etcd;

    Shop(@Value("${etcd.endpoint}") String endpoint) {
        etcd = Client.builder().endpoints(endpoint).build();
    }

    public static void main(String[] arguments) {
        SpringApplication.run(Shop.class, arguments);
    }

    @GetMapping("/{key}")
    CompletableFuture<String> get(@PathVariable String key) {
        return etcd.getKVClient()
                .get(ByteSequence.from(key, UTF_8))
                .thenApply(found -> found.getCount() == 0
                        ? "none"
                        : found.getKvs().get(0).getValue().toString(UTF_8));
    }

    @Override
    public void close() {
        etcd.close();
    }
}
