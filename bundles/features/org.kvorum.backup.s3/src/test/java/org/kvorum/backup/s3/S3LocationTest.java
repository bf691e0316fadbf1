// SPDX-License-Identifier: Apache-2.0
package org.kvorum.backup.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class S3LocationTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            s3://b                                     | ''   | ''         | ''        | false
            s3://b/                                    | ''   | ''         | ''        | false
            s3://b/p/q/                                | p/q/ | ''         | ''        | false
            s3://b/a+b%20c?region=eu-west-1            | a+b c/ | ''       | eu-west-1 | false
            s3://b/p?endpoint=http://h:9               | p/   | http://h:9 | us-east-1 | true
            s3://b?endpoint=https%3A%2F%2Fh&region=r   | ''   | https://h  | r         | true
            s3://b?endpoint=https://h&path-style=false | ''   | https://h  | us-east-1 | false
            """)
    void readsAUrl(String url, String prefix, String endpoint, String region, boolean pathStyle) {
        assertThat(S3Location.parse(url, Map.of())).isEqualTo(new S3Location("b", prefix, endpoint, region, pathStyle));
    }

    @Test
    void variablesFillInWhatTheUrlLeavesOut() {
        var general = Map.of("AWS_ENDPOINT_URL", "http://all", "AWS_DEFAULT_REGION", "default");
        var both = new HashMap<>(general);
        both.putAll(Map.of("AWS_ENDPOINT_URL_S3", "http://s3", "AWS_REGION", "own"));
        assertThat(S3Location.parse("s3://b", general))
                .isEqualTo(new S3Location("b", "", "http://all", "default", true));
        assertThat(S3Location.parse("s3://b", both)).isEqualTo(new S3Location("b", "", "http://s3", "own", true));
        assertThat(S3Location.parse("s3://b?endpoint=http://h&region=r", both))
                .isEqualTo(new S3Location("b", "", "http://h", "r", true));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "s3:///p",
                "s3://id:hunter2@b",
                "s3://b?key=hunter2",
                "s3://b?region",
                "s3://b?endpoint=host:9000",
                "s3://b?endpoint=http://id:hunter2%40h",
                "s3://b?path-style=yes",
                "s3://b/p#q"
            })
    void refusesAWrongUrlWithoutRepeatingIt(String url) {
        assertThatThrownBy(() -> S3Location.parse(url, Map.of()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("expected s3://BUCKET/PREFIX")
                .hasMessageNotContaining("hunter2");
    }
}
