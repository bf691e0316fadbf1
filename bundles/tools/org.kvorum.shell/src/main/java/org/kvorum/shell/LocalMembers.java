// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.kvorum.api.client.rpc.RpcChannel;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.rpc.ClientConnections;
import org.kvorum.config.MemberDefinitions;
import org.kvorum.settings.MemberSettings;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/** The members of this framework. Thread-safe. */
@Component(service = LocalMembers.class)
public final class LocalMembers {
    private final MemberDefinitions settings;
    private final ConcurrentMap<String, KvorumMember> members = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, RpcChannel> channels = new ConcurrentHashMap<>();
    private final ConcurrentMap<String, ClientConnections> connections = new ConcurrentHashMap<>();

    /** A member and the channel to its gRPC services. */
    record Target(String name, KvorumMember member, RpcChannel channel) {}

    /** Creates the registry. Members are added and removed as their services come and go. */
    @Activate
    public LocalMembers(@Reference(name = "settings") MemberDefinitions settings) {
        this.settings = settings;
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC, unbind = "removeMember")
    void addMember(KvorumMember member, Map<String, Object> properties) {
        members.put(name(properties), member);
    }

    void removeMember(KvorumMember member, Map<String, Object> properties) {
        members.remove(name(properties), member);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC, unbind = "removeChannel")
    void addChannel(RpcChannel channel, Map<String, Object> properties) {
        channels.put(name(properties), channel);
    }

    void removeChannel(RpcChannel channel, Map<String, Object> properties) {
        channels.remove(name(properties), channel);
    }

    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            unbind = "removeConnections")
    void addConnections(ClientConnections ofMember, Map<String, Object> properties) {
        connections.put(name(properties), ofMember);
    }

    void removeConnections(ClientConnections ofMember, Map<String, Object> properties) {
        connections.remove(name(properties), ofMember);
    }

    ClientConnections connectionsOf(String name) {
        return Optional.ofNullable(connections.get(name)).orElseThrow(() -> servesNoClients(name));
    }

    private static ShellException servesNoClients(String name) {
        return new ShellException("member " + name + " serves no clients: the bundle org.kvorum.rpc is not active");
    }

    private static String name(Map<String, Object> properties) {
        return String.valueOf(properties.get(KvorumMember.NAME));
    }

    MemberDefinitions settings() {
        return settings;
    }

    /** Returns the settings of a member, whether it runs or not. */
    MemberSettings settingsOf(String name) {
        return settings.get(name)
                .orElseThrow(
                        () -> new ShellException("no member " + name + " in this framework; available: " + names()));
    }

    /** Returns the running members by name. */
    Map<String, KvorumMember> members() {
        return new TreeMap<>(members);
    }

    /**
     * Returns a member.
     *
     * @param wanted its name; may be empty if there is only one member
     */
    Target find(Optional<String> wanted) {
        var name = wanted.orElseGet(this::only);
        var member = members.get(name);
        var channel = channels.get(name);
        if (member == null) {
            throw new ShellException(
                    settings.names().contains(name)
                            ? "member " + name + " is not ready; 'platform' shows what it waits for"
                            : "no member " + name + " in this framework; available: " + names());
        }
        if (channel == null) {
            throw servesNoClients(name);
        }
        return new Target(name, member, channel);
    }

    /** Returns the name of the only member, and fails if there are several. */
    String only() {
        var names = settings.names();
        if (names.size() == 1) {
            return names.get(0);
        }
        if (names.isEmpty()) {
            throw new ShellException("there is no member in this framework");
        }
        throw new ShellException(
                "choose a member with --member NAME, or for the session with kvorum.member=NAME; available: "
                        + names());
    }

    private String names() {
        return String.join(", ", settings.names());
    }
}
