// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;
import java.util.zip.Deflater;
import org.junit.jupiter.api.Test;

class ContentsTest {

    private static final Contents CONTENTS = new Contents();

    private static byte[] pod(long number, int version) {
        return CONTENTS.value(Resource.PODS, number, version);
    }

    @Test
    void objectsHaveTheSizesOfRealOnes() {
        int[] sizes = IntStream.range(0, 2_000)
                .map(number -> pod(number, 1).length)
                .sorted()
                .toArray();
        assertThat(sizes[1_000]).isBetween(9_500, 10_500);
        assertThat(IntStream.of(sizes).filter(size -> size > 70_000).count()).isBetween(10L, 40L);
        assertThat(new PodSource(1, Contents.SETTINGS).managedFields().length()).isBetween(4_500, 5_500);
        assertThat(CONTENTS.value(Resource.LEASES, 1, 1).length).isBetween(450, 550);
        assertThat(CONTENTS.value(Resource.EVENTS, 1, 1).length).isBetween(450, 550);
    }

    @Test
    void aPodHasTheNameOfItsKey() {
        String key = text(CONTENTS.key(Resource.PODS, 7));
        assertThat(key).matches("/registry/pods/team-[0-9a-f]/service-\\w{6}-\\w{10}-\\w{5}");
        assertThat(text(pod(7, 1))).startsWith("k8s\0").contains(key.substring(key.lastIndexOf('/') + 1));
    }

    @Test
    void eachObjectHasItsOwnKey() {
        for (Resource resource : Resource.values()) {
            assertThat(IntStream.range(0, 30_000)
                            .mapToObj(number -> text(CONTENTS.key(resource, number)))
                            .distinct()
                            .count())
                    .isEqualTo(30_000);
        }
    }

    @Test
    void versionsDifferInAFewBytes() {
        byte[] first = pod(7, 1);
        byte[] second = pod(7, 2);
        assertThat(IntStream.range(0, first.length)
                        .filter(i -> first[i] != second[i])
                        .count())
                .isBetween(40L, 200L);
    }

    @Test
    void aPodShrinksNoMoreThanARealOne() {
        byte[] pod = pod(7, 1);
        assertThat((double) pod.length / deflated(pod)).isBetween(2.8, 3.4);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    private static int deflated(byte[] bytes) {
        Deflater deflater = new Deflater();
        try {
            deflater.setInput(bytes);
            deflater.finish();
            return deflater.deflate(new byte[2 * bytes.length]);
        } finally {
            deflater.end();
        }
    }
}
