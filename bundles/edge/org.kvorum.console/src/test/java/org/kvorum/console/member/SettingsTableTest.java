// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;

final class SettingsTableTest {
    private static JsonObject row(String name, Map<String, String> given) {
        return JsonParser.parseString(
                        SettingsTable.of(new MemberSettings(given)).toString())
                .getAsJsonObject()
                .getAsJsonArray("settings")
                .asList()
                .stream()
                .map(JsonElement::getAsJsonObject)
                .filter(row -> row.get("name").getAsString().equals(name))
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            discovery-password    | secret                                | ***
            discovery-token       | secret                                | ***
            discovery-user        | joe:sec:ret                           | joe:***
            discovery-user        | joe                                   | joe
            discovery-endpoints   | https://a:s@t@h:1,http://h,http://s@h | https://***@h:1,http://h,http://***@h
            initial-cluster       | a=http://u:secret@h:2380              | a=http://***@h:2380
            backup-to             | x://b/p?region=r&secretKey=s&sig=t    | x://b/p?region=r&secretKey=***&sig=***
            backup-to             | file:///mnt/a@b                       | file:///mnt/a@b
            initial-cluster-token | shop                                  | shop
            auth-token            | jwt,priv-key=/etc/key                 | jwt,priv-key=/etc/key
            auth-token-ttl        | 60                                    | 60
            scrub-interval        | 90000000000                           | 1m30s
            """)
    void showsAValueAsAFlagWithoutItsSecrets(String name, String given, String shown) {
        var row = row(name, Map.of(name, given));
        assertThat(row.get("value").getAsString()).isEqualTo(shown);
        assertThat(row.get("changed").getAsBoolean()).isTrue();
    }

    @Test
    void aDefaultIsNoChangeEvenIfItIsGiven() {
        var row = row("max-txn-ops", Map.of("max-txn-ops", "128"));
        assertThat(row.get("changed").getAsBoolean()).isFalse();
        assertThat(row.get("default").getAsString()).isEqualTo("128");
        assertThat(row.get("help").getAsString()).isEqualTo(Setting.MAX_TXN_OPS.help());
        assertThat(row("discovery-password", Map.of()).get("value").getAsString())
                .isEmpty();
    }
}
