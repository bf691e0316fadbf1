// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.mixed;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;

/** Marks tests that need the programs of etcd. */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@EnabledIfEnvironmentVariable(
        named = Kind.DIRECTORY_VARIABLE,
        matches = ".+",
        disabledReason = "needs etcd: set KVORUM_ETCDS to the directory that itests/mixed/build-etcd prints")
@interface WithEtcd {}
