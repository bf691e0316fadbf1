// SPDX-License-Identifier: Apache-2.0
package example.shop;

import org.junit.jupiter.api.AfterEach;
import org.kvorum.junit.CleanupMode;
import org.kvorum.junit.ClusterSettings;
import org.kvorum.junit.KvorumCluster;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.webtestclient.autoconfigure.AutoConfigureWebTestClient;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** All subclasses share one cluster and one application context. */
@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT)
@AutoConfigureWebTestClient(timeout = "PT2M")
abstract class WithKvorum {
    static final KvorumCluster CLUSTER = KvorumCluster.start(ClusterSettings.of(1));

    static {
        SpringApplication.getShutdownHandlers().add(CLUSTER::close);
    }

    @DynamicPropertySource
    static void properties(DynamicPropertyRegistry registry) {
        registry.add("etcd.endpoint", () -> CLUSTER.endpoint().toString());
    }

    @AfterEach
    void deleteKeys() {
        CLUSTER.clean(CleanupMode.KEYS);
    }
}
