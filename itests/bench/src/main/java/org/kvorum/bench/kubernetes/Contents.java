// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.kubernetes;

import java.util.List;
import java.util.stream.IntStream;

/** The keys and the values of objects, as functions of their number and version. Immutable. */
final class Contents {

    static final int SETTINGS = 21;

    private static final int SETTINGS_OF_LARGE_PODS = 300;
    private static final int SHAPES = 100;

    private final Template leaseKey = new Template(Sources.key(Resource.LEASES));
    private final Template podKey = new Template(Sources.key(Resource.PODS));
    private final Template eventKey = new Template(Sources.key(Resource.EVENTS));
    private final Template lease = new Template(Sources.lease());
    private final Template event = new Template(Sources.event());

    /** The workloads share these; the first one is that of the large pods. */
    private final List<Template> pods = IntStream.range(0, SHAPES)
            .mapToObj(shape -> new PodSource(shape, shape == 0 ? SETTINGS_OF_LARGE_PODS : SETTINGS))
            .map(pod -> new Template(pod.source()))
            .toList();

    byte[] key(Resource resource, long object) {
        Template key = switch (resource) {
            case LEASES -> leaseKey;
            case PODS -> podKey;
            case EVENTS -> eventKey;
        };
        return key.render(object, 0);
    }

    byte[] value(Resource resource, long object, int version) {
        Template value = switch (resource) {
            case LEASES -> lease;
            case PODS -> pods.get(Template.workload(object) % SHAPES);
            case EVENTS -> event;
        };
        return value.render(object, version);
    }
}
