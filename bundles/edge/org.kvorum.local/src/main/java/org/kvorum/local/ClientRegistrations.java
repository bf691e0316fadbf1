// SPDX-License-Identifier: Apache-2.0
package org.kvorum.local;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.kvorum.api.client.KvClient;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.client.spi.ClientServices;
import org.osgi.annotation.bundle.Capability;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/**
 * Registers the client services of each member, and unregisters them when the member disappears. Their properties
 * contain the name of the member.
 */
@Capability(
        namespace = "osgi.service",
        attribute = "objectClass:List<String>=\"org.kvorum.api.client.KvClient,org.kvorum.api.client.Watch,"
                + "org.kvorum.api.client.Leases,org.kvorum.api.client.Locks,org.kvorum.api.client.Client\"",
        effective = "active")
@Component(
        service = {},
        immediate = true)
public final class ClientRegistrations {
    private final BundleContext context;
    private final Map<KvorumMember, Registered> members = new HashMap<>();

    /** Creates the component; members are bound afterwards. */
    @Activate
    public ClientRegistrations(BundleContext context) {
        this.context = context;
    }

    /** Registers the services of a member. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    synchronized void addMember(KvorumMember member, Map<String, Object> memberProperties) {
        var services = new LocalServices(member);
        var properties = new HashMap<String, Object>();
        properties.put(KvClient.CLUSTER_ID, member.clusterId());
        var name = memberProperties.get(KvorumMember.NAME);
        if (name != null) {
            properties.put(KvorumMember.NAME, name);
        }
        members.put(member, new Registered(services, ClientServices.register(context, services, properties)));
    }

    /** Unregisters the services of a member. */
    synchronized void removeMember(KvorumMember member) {
        var gone = members.remove(member);
        if (gone != null) {
            gone.registrations().forEach(ServiceRegistration::unregister);
            gone.services().close();
        }
    }

    private record Registered(LocalServices services, List<ServiceRegistration<?>> registrations) {}
}
