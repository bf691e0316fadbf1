// SPDX-License-Identifier: Apache-2.0
package org.kvorum.junit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Provides a cluster for tests: on a class, one for all its tests and nested classes; on a method, one for this test.
 * Methods and constructors may declare parameters: the {@link KvorumCluster}, its endpoint as a {@link java.net.URI},
 * or its endpoints as a {@code List<URI>}.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@ExtendWith(AnnotatedClusters.class)
public @interface KvorumTest {
    /** The number of members. */
    int members() default 1;

    /** The storage engine; any engine other than {@code memory} must be on the class path. */
    String engine() default "memory";

    /** Flags of every member, as in {@code quota-backend-bytes=1048576}. */
    String[] flags() default {};

    /** The data to delete between tests that share the cluster. */
    CleanupMode clean() default CleanupMode.NOTHING;
}
