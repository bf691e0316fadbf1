// SPDX-License-Identifier: Apache-2.0
package org.kvorum.repair;

import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.cluster.InitialCluster;
import org.kvorum.api.cluster.MembershipFactory;
import org.kvorum.settings.MemberSettings;
import org.kvorum.settings.Setting;

/**
 * The cluster that the flags of this member describe.
 *
 * @param initial {@code null} if {@code --initial-cluster} is malformed
 * @param token a checksum of the cluster token and the discovery flags; never 0
 * @param discovers whether a discovery service names the members, and not {@code --initial-cluster}
 * @param joins whether {@code --initial-cluster-state} is {@code existing}
 * @param hasToken whether {@code --initial-cluster-token} differs from its default. {@code member add} prints none
 * @param replaceIfEmpty whether a missing WAL is known to be lost, and not on a volume that is not mounted
 */
record Flags(
        @Nullable InitialCluster initial,
        long token,
        boolean discovers,
        boolean joins,
        boolean hasToken,
        boolean replaceIfEmpty) {
    static Flags of(MemberSettings settings, MembershipFactory memberships) {
        var token = settings.get(Setting.INITIAL_CLUSTER_TOKEN);
        var discovery = settings.get(Setting.DISCOVERY_TOKEN)
                + settings.get(Setting.DISCOVERY_SRV)
                + settings.get(Setting.DISCOVERY_SRV_NAME);
        var crc = new CRC32C();
        crc.update((token + " " + discovery).getBytes(StandardCharsets.UTF_8));
        InitialCluster initial;
        try {
            initial = memberships.initial(settings.get(Setting.INITIAL_CLUSTER), token);
        } catch (IllegalArgumentException e) {
            // A member with data ignores the flag, and a bootstrap reports the error.
            initial = null;
        }
        return new Flags(
                initial,
                crc.getValue() + 1,
                !discovery.isEmpty() || settings.get(Setting.INITIAL_CLUSTER).isEmpty(),
                !settings.get(Setting.INITIAL_CLUSTER_STATE).equals("new"),
                !token.equals("etcd-cluster"),
                settings.get(Setting.REPLACE_IF_EMPTY) || settings.get(Setting.RESTORE_IF_EMPTY));
    }
}
