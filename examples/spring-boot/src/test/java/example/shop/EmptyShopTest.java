// SPDX-License-Identifier: Apache-2.0
package example.shop;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.test.web.reactive.server.WebTestClient;

class EmptyShopTest extends WithKvorum {
    @Test
    void hasNoPrice(@Autowired WebTestClient web) {
        web.get().uri("/tea").exchange().expectBody(String.class).isEqualTo("none");
    }
}
