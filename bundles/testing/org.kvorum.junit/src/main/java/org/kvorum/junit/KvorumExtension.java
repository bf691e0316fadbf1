// SPDX-License-Identifier: Apache-2.0
package org.kvorum.junit;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Provides a cluster for tests, as a field with {@code @RegisterExtension}. A static field has one cluster for all
 * tests of the class and its nested classes; an instance field has a new one for each test. Tests may also declare
 * parameters: the {@link KvorumCluster}, its endpoint as a {@link URI}, or its endpoints as a {@code List<URI>}.
 */
public final class KvorumExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, ParameterResolver {
    private final ClusterSettings settings;
    private @Nullable KvorumCluster cluster;
    /** The context that started the cluster and must stop it; callbacks also come for nested classes. */
    private String owner = "";

    private boolean used;

    KvorumExtension(ClusterSettings settings) {
        this.settings = settings;
    }

    /** Returns an extension that starts one member. */
    public static KvorumExtension member() {
        return cluster(1);
    }

    /** Returns an extension that starts a cluster with this number of members. */
    public static KvorumExtension cluster(int members) {
        return new KvorumExtension(ClusterSettings.of(members));
    }

    /** Returns this extension with a flag for all members, named without dashes. */
    public KvorumExtension flag(String name, String value) {
        return new KvorumExtension(settings.flag(name, value));
    }

    /** Returns this extension with a storage engine other than {@code memory}; it must be on the class path. */
    public KvorumExtension engine(String engine) {
        return new KvorumExtension(settings.engine(engine));
    }

    /** Returns this extension with a clean-up between tests that share its cluster. */
    public KvorumExtension clean(CleanupMode cleaning) {
        return new KvorumExtension(settings.clean(cleaning));
    }

    /** Returns the cluster. May be called only while a test is running. */
    public KvorumCluster cluster() {
        if (cluster == null) {
            throw new IllegalStateException("no test is running");
        }
        return cluster;
    }

    /** Returns the members of the cluster. */
    public List<TestMember> members() {
        return cluster().members();
    }

    /** Returns the client URL of the first member. */
    public URI endpoint() {
        return cluster().endpoint();
    }

    /** Returns the client URLs of all members. */
    public List<URI> endpoints() {
        return cluster().endpoints();
    }

    /** Returns the client URLs as a comma-separated string, as many clients expect. */
    public String endpointList() {
        return String.join(",", endpoints().stream().map(URI::toString).toList());
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        startFor(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        if (cluster == null) {
            startFor(context);
        } else if (used) {
            cluster.clean(settings.cleaning());
        }
        used = true;
    }

    @Override
    public void afterEach(ExtensionContext context) {
        endFor(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        endFor(context);
    }

    void startFor(ExtensionContext context) {
        if (cluster == null) {
            cluster = KvorumCluster.start(settings);
            owner = context.getUniqueId();
            used = false;
        }
    }

    void endFor(ExtensionContext context) {
        if (cluster != null && owner.equals(context.getUniqueId())) {
            cluster.close();
            cluster = null;
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        var type = parameter.getParameter().getParameterizedType();
        return type.equals(KvorumCluster.class) || type.equals(URI.class) || isListOfUris(type);
    }

    private static boolean isListOfUris(Type type) {
        return type instanceof ParameterizedType list
                && list.getRawType().equals(List.class)
                && list.getActualTypeArguments()[0].equals(URI.class);
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        var type = parameter.getParameter().getType();
        if (type.equals(KvorumCluster.class)) {
            return cluster();
        }
        return type.equals(URI.class) ? endpoint() : endpoints();
    }
}
