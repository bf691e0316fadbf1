// SPDX-License-Identifier: Apache-2.0
package org.kvorum.remoteservices;

import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kvorum.api.client.Client;
import org.kvorum.api.client.KvEntry;
import org.kvorum.client.recipe.RecipeSupervisor;
import org.kvorum.client.rpc.SerialExecutor;
import org.kvorum.client.spi.ClientRuntime;
import org.kvorum.client.spi.ClientServices;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.osgi.service.remoteserviceadmin.EndpointDescription;
import org.osgi.service.remoteserviceadmin.EndpointEventListener;
import org.osgi.service.remoteserviceadmin.RemoteConstants;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Publishes the endpoints of this framework as keys, and reports those of other frameworks. */
@Component(
        name = "org.kvorum.remoteservices",
        service = {},
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = EndpointDiscovery.Config.class)
@Capability(
        namespace = "osgi.remoteserviceadmin.discovery",
        version = "1.1.0",
        attribute = "protocols:List<String>=etcd")
public final class EndpointDiscovery {
    private static final Logger LOG = LoggerFactory.getLogger(EndpointDiscovery.class);

    private final Client client;
    private final String frameworkId;
    private EndpointPublisher publisher;
    private EndpointNotifier notifier;
    private ServiceRegistration<?> registration;
    private RecipeSupervisor<?> cache;

    /** The result of decoding each key. Only the listener of the cache uses it. */
    private Map<KvEntry, Optional<EndpointDescription>> decoded = Map.of();

    /** The properties of the configuration. */
    @ObjectClassDefinition(name = "Kvorum discovery for Remote Services")
    public @interface Config {
        @AttributeDefinition(
                description = "The prefix of the keys; whoever can write there offers services to this framework")
        String prefix() default "osgi/endpoints/";

        @AttributeDefinition(description = "How long the endpoints of a crashed framework stay")
        String ttl() default "10s";
    }

    /** Selects the client. */
    @Activate
    public EndpointDiscovery(
            BundleContext context,
            @Reference(
                            name = "client",
                            cardinality = ReferenceCardinality.AT_LEAST_ONE,
                            policyOption = ReferencePolicyOption.GREEDY)
                    List<Client> clients) {
        this.client = ClientServices.only(clients);
        this.frameworkId = context.getProperty(Constants.FRAMEWORK_UUID);
    }

    @Activate
    void start(BundleContext context, Config config) {
        if (config.prefix().isEmpty()) {
            throw new IllegalArgumentException("org.kvorum.remoteservices needs a prefix");
        }
        publisher = new EndpointPublisher(
                client, config.prefix() + frameworkId + "/", ClientServices.duration("ttl", config.ttl()));
        notifier = new EndpointNotifier(
                context, new SerialExecutor(ClientRuntime.of(client).scheduler().listeners()));
        context.addBundleListener(publisher);
        var scope = "(" + RemoteConstants.ENDPOINT_FRAMEWORK_UUID + "=" + frameworkId + ")";
        registration = context.registerService(
                new String[] {EndpointEventListener.class.getName(), LegacyListeners.NAME},
                publisher,
                FrameworkUtil.asDictionary(Map.of(EndpointEventListener.ENDPOINT_LISTENER_SCOPE, scope)));
        cache = RecipeSupervisor.follow(
                client,
                config.prefix(),
                this::changed,
                error -> LOG.atWarn()
                        .addKeyValue("error", error.getMessage())
                        .log("cannot read the remote endpoints; retrying"));
    }

    private void changed(List<KvEntry> entries) {
        var now = new LinkedHashMap<KvEntry, Optional<EndpointDescription>>();
        // A restarted framework may export an endpoint ID again before its old key has expired. The newer key counts.
        entries.stream()
                .sorted(Comparator.comparingLong(KvEntry::modRevision))
                .forEach(entry -> now.put(entry, decoded.containsKey(entry) ? decoded.get(entry) : decode(entry)));
        decoded = now;
        var endpoints = new LinkedHashMap<String, EndpointDescription>();
        now.values().forEach(found -> found.ifPresent(endpoint -> endpoints.put(endpoint.getId(), endpoint)));
        endpoints.values().removeIf(endpoint -> frameworkId.equals(endpoint.getFrameworkUUID()));
        notifier.update(endpoints);
    }

    private static Optional<EndpointDescription> decode(KvEntry entry) {
        try {
            return Optional.of(EndpointJson.decode(entry.text()));
        } catch (IOException | RuntimeException | StackOverflowError e) {
            LOG.atWarn()
                    .addKeyValue("key", entry.keyText())
                    .addKeyValue("error", e)
                    .log("ignored an invalid endpoint");
            return Optional.empty();
        }
    }

    @Deactivate
    void close(BundleContext context) {
        registration.unregister();
        context.removeBundleListener(publisher);
        publisher.close();
        cache.close();
        notifier.close();
    }
}
