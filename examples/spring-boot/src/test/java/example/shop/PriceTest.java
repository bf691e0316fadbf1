// SPDX-License-Identifier: Apache-2.0
package example.shop;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.test.web.reactive.server.WebTestClient;

class PriceTest extends WithKvorum {
    @Test
    void servesAPrice(@Autowired WebTestClient web) {
        CLUSTER.member().server().client().keyValue().put("tea", "3").join();
        web.get().uri("/tea").exchange().expectBody(String.class).isEqualTo("3");
    }
}
