// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client;

import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.AttributeType;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.osgi.util.tracker.ServiceTracker;

/**
 * Registers the services of a client for each configuration. It receives them as a managed service, because the Service
 * Component Runtime shows all properties of a component, also a password.
 */
@Component(
        name = ClientComponent.PID,
        service = {},
        configurationPolicy = ConfigurationPolicy.IGNORE)
@Capability(
        namespace = "osgi.service",
        attribute = "objectClass:List<String>=\"org.kvorum.api.client.Client\"",
        effective = "active")
@Designate(ocd = ClientComponent.Config.class, factory = true)
public final class ClientComponent {
    static final String PID = "org.kvorum.client";

    private final ConfiguredClients clients;
    private final ServiceTracker<?, ?> admins;

    /** The properties of a configuration. A {@code _} stands for a dot. */
    @ObjectClassDefinition(name = "Kvorum or etcd client")
    public @interface Config {
        @AttributeDefinition(description = "The name of this client, as the service property kvorum.client")
        String name() default ConfiguredClients.NAME;

        @AttributeDefinition(required = false, description = "The endpoints of the cluster, such as https://host:2379")
        String[] endpoints() default {};

        @AttributeDefinition(required = false, description = "The DNS domain whose SRV records list the members")
        String discovery_srv() default "";

        @AttributeDefinition(required = false, description = "The suffix of the service names in the SRV records")
        String discovery_srv_name() default "";

        @AttributeDefinition(
                description = "The interval for refreshing the endpoints from the member list; 0s disables it")
        String sync_interval() default ConfiguredClients.SYNC_INTERVAL;

        @AttributeDefinition(description = "The request timeout; 0s for no limit")
        String timeout() default ConfiguredClients.TIMEOUT;

        @AttributeDefinition(required = false, description = "A prefix for all keys and lock names")
        String namespace() default "";

        @AttributeDefinition(required = false, description = "The user name for authentication")
        String user() default "";

        @AttributeDefinition(required = false, type = AttributeType.PASSWORD, description = "The password of the user")
        String password() default "";

        @AttributeDefinition(
                required = false,
                description = "The PEM file with the trusted certificate authority (CA) certificates")
        String cacert() default "";

        @AttributeDefinition(required = false, description = "The PEM file with the certificate of this client")
        String cert() default "";

        @AttributeDefinition(required = false, description = "The PEM file with the key of this certificate")
        String key() default "";
    }

    /** Waits for configurations. Configuration Admin and its package may be installed later. */
    @Activate
    public ClientComponent(BundleContext context) {
        clients = new ConfiguredClients(context);
        admins = new ServiceTracker<>(context, ConfiguredClients.API + "ConfigurationAdmin", clients);
        admins.open(true);
    }

    @Deactivate
    void close() {
        admins.close();
        clients.close();
    }
}
