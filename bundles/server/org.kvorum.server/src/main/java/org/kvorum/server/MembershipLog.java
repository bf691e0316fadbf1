// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.MemberInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/** Logs the members of the cluster and their changes, with etcd's messages and fields. */
record MembershipLog(long clusterId, long memberId) {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipLog.class);

    /** Logs a member that the database has at startup. */
    void recovered(MemberInfo member) {
        about("recovered-remote-peer", member).log("recovered/added member from store");
    }

    /** Logs an applied change; {@code null} stands for a member that is not in the cluster. */
    void changed(@Nullable MemberInfo before, @Nullable MemberInfo after) {
        if (before != null && after != null) {
            if (before.learner() && !after.learner()) {
                about("promoted-member", after).log("promote member");
            } else {
                about("updated-remote-peer", after).log("updated member");
            }
        } else if (before != null) {
            about("removed-remote-peer", before).log("removed member");
        } else if (after != null) {
            about("added-peer", "added-peer-peer-urls", after).log("added member");
        }
    }

    private LoggingEventBuilder about(String prefix, MemberInfo member) {
        return about(prefix, prefix + "-urls", member);
    }

    private LoggingEventBuilder about(String prefix, String urlsKey, MemberInfo member) {
        return LOG.atInfo()
                .addKeyValue("cluster-id", Long.toHexString(clusterId))
                .addKeyValue("local-member-id", Long.toHexString(memberId))
                .addKeyValue(prefix + "-id", Long.toHexString(member.id()))
                .addKeyValue(urlsKey, member.peerUrls())
                .addKeyValue(prefix + "-is-learner", member.learner());
    }
}
