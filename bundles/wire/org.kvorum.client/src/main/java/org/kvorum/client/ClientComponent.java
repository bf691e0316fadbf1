// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.kvorum.client.spi.ClientServices;
import org.kvorum.text.GoDuration;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.AttributeType;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;

/** Registers the services of a client for each configuration. It has no cost without one. */
@Component(
        name = "org.kvorum.client",
        service = {},
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@Capability(
        namespace = "osgi.service",
        attribute = "objectClass:List<String>=\"org.kvorum.api.client.Client\"",
        effective = "active")
@Designate(ocd = ClientComponent.Config.class, factory = true)
public final class ClientComponent {
    private final KvorumClient client;
    private final List<ServiceRegistration<?>> registrations;

    /** The properties of a configuration. A {@code _} stands for a dot. */
    @ObjectClassDefinition(name = "Kvorum or etcd client")
    public @interface Config {
        @AttributeDefinition(description = "The name of this client, as the service property kvorum.client")
        String name() default "default";

        @AttributeDefinition(required = false, description = "The endpoints of the cluster, such as https://host:2379")
        String[] endpoints() default {};

        @AttributeDefinition(required = false, description = "The DNS domain whose SRV records list the members")
        String discovery_srv() default "";

        @AttributeDefinition(required = false, description = "The suffix of the service names in the SRV records")
        String discovery_srv_name() default "";

        @AttributeDefinition(
                description = "The interval for refreshing the endpoints from the member list; 0s disables it")
        String sync_interval() default "0s";

        @AttributeDefinition(description = "The request timeout; 0s for no limit")
        String timeout() default "10s";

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

    /** Creates the client. The configuration does not become service properties, because it may have a password. */
    @Activate
    public ClientComponent(BundleContext context, Config config) {
        var builder = KvorumClient.builder()
                .endpoints(config.endpoints() == null ? new String[0] : config.endpoints())
                .discoverySrv(config.discovery_srv(), config.discovery_srv_name())
                .syncEndpoints(GoDuration.parse(config.sync_interval()))
                .timeout(GoDuration.parse(config.timeout()))
                .user(config.user(), config.password())
                .trustedCa(Path.of(config.cacert()))
                .certificate(Path.of(config.cert()), Path.of(config.key()));
        client = builder.connect();
        registrations = ClientServices.register(
                context, client.namespace(config.namespace()), Map.of("kvorum.client", config.name()));
    }

    @Deactivate
    void close() {
        registrations.forEach(ServiceRegistration::unregister);
        client.close();
    }
}
