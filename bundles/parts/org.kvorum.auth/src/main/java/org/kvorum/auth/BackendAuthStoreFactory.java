// SPDX-License-Identifier: Apache-2.0
package org.kvorum.auth;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.kvorum.api.auth.AuthOptions;
import org.kvorum.api.auth.AuthStore;
import org.kvorum.api.auth.AuthStoreFactory;
import org.kvorum.api.env.Environment;
import org.kvorum.api.storage.Backend;
import org.kvorum.spi.auth.TokenProvider;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/** Opens the users and roles of members. In a framework it offers all {@link TokenProvider} services. */
@Component
public final class BackendAuthStoreFactory implements AuthStoreFactory {
    private final List<TokenProvider> services = new CopyOnWriteArrayList<>();
    private final Supplier<List<TokenProvider>> providers;

    /** Called by the framework and by the service loader. */
    public BackendAuthStoreFactory() {
        this.providers = () -> services;
    }

    private BackendAuthStoreFactory(Supplier<List<TokenProvider>> providers) {
        this.providers = providers;
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC, unbind = "remove")
    void add(TokenProvider provider) {
        services.add(provider);
    }

    void remove(TokenProvider provider) {
        services.remove(provider);
    }

    @Override
    public AuthStoreFactory with(Supplier<List<TokenProvider>> others) {
        return new BackendAuthStoreFactory(others);
    }

    @Override
    public AuthStore open(Backend backend, AuthOptions options, Environment environment) {
        return new BackendAuthStore(
                backend,
                new SelectedTokens(providers, options, environment),
                new Passwords(environment.random(), options.bcryptCost()));
    }
}
