// SPDX-License-Identifier: Apache-2.0
package org.kvorum.junit;

import java.lang.reflect.AnnotatedElement;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * The JUnit extension of {@link KvorumTest}. It stores a {@link KvorumExtension} in the JUnit context that started it,
 * where nested contexts find it; it has no state of its own.
 */
public final class AnnotatedClusters
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, ParameterResolver {
    private static final Namespace NAMESPACE = Namespace.create(AnnotatedClusters.class);
    private static final String RUNNING = "running";

    /** Creates the extension. */
    public AnnotatedClusters() {}

    @Override
    public void beforeAll(ExtensionContext context) {
        annotation(context.getTestClass()).ifPresent(wanted -> start(wanted, context));
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        annotation(context.getTestMethod()).ifPresent(wanted -> start(wanted, context));
        var running = running(context);
        if (running != null) {
            running.beforeEach(context);
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        end(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        end(context);
    }

    private static Optional<KvorumTest> annotation(Optional<? extends AnnotatedElement> element) {
        return element.map(annotated -> annotated.getAnnotation(KvorumTest.class));
    }

    private static void start(KvorumTest wanted, ExtensionContext context) {
        var settings =
                ClusterSettings.of(wanted.members()).engine(wanted.engine()).clean(wanted.clean());
        for (var flag : wanted.flags()) {
            int equals = flag.indexOf('=');
            if (equals < 0) {
                throw new IllegalArgumentException("@KvorumTest: flag \"" + flag + "\" is not of the form name=value");
            }
            settings = settings.flag(flag.substring(0, equals), flag.substring(equals + 1));
        }
        var running = new KvorumExtension(settings);
        running.startFor(context);
        context.getStore(NAMESPACE).put(RUNNING, running);
    }

    private static @Nullable KvorumExtension running(ExtensionContext context) {
        return context.getStore(NAMESPACE).get(RUNNING, KvorumExtension.class);
    }

    private static void end(ExtensionContext context) {
        var running = running(context);
        if (running != null) {
            running.endFor(context);
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        var running = running(context);
        return running != null && running.supportsParameter(parameter, context);
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return Objects.requireNonNull(running(context), "no cluster was started")
                .resolveParameter(parameter, context);
    }
}
