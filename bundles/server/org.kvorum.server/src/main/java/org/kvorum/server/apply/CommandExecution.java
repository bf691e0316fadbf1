// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.apply;

import org.kvorum.api.auth.AuthStore;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.kv.CompactResult;
import org.kvorum.api.kv.KvStore;
import org.kvorum.api.kv.RangeResult;
import org.kvorum.api.kv.WriteResult;
import org.kvorum.api.lease.Lessor;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.command.AlarmRequest;
import org.kvorum.command.AuthCommand;
import org.kvorum.command.ClusterMemberAttrSet;
import org.kvorum.command.ClusterVersionSet;
import org.kvorum.command.CompactionRequest;
import org.kvorum.command.DeleteRangeRequest;
import org.kvorum.command.DowngradeInfoSet;
import org.kvorum.command.Envelope;
import org.kvorum.command.LeaseCheckpointRequest;
import org.kvorum.command.LeaseGrantRequest;
import org.kvorum.command.LeaseRevokeRequest;
import org.kvorum.command.LegacyRequest;
import org.kvorum.command.PutRequest;
import org.kvorum.command.RangeRequest;
import org.kvorum.command.TxnRequest;
import org.kvorum.raft.Outcome;
import org.kvorum.server.cluster.ClusterVersions;
import org.kvorum.server.settings.ReleaseVersion;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes commands. Apply loop only. */
public final class CommandExecution implements CommandExecutor {
    private static final Logger LOG = LoggerFactory.getLogger(CommandExecution.class);

    private final KvStore store;
    private final Lessor lessor;
    private final Alarms alarms;
    private final Membership membership;
    private final AuthStore auth;
    private final Runnable accessChanged;

    /** The revision after the last applied command, published or not. */
    private long revision;

    /**
     * Creates an executor.
     *
     * @param accessChanged called after each change of users and roles; must not block
     */
    public CommandExecution(
            KvStore store,
            Lessor lessor,
            Alarms alarms,
            Membership membership,
            AuthStore auth,
            Runnable accessChanged) {
        this.auth = auth;
        this.accessChanged = accessChanged;
        this.store = store;
        this.lessor = lessor;
        this.alarms = alarms;
        this.membership = membership;
        this.revision = store.revision();
    }

    @Override
    public Outcome execute(Envelope request, long index, boolean wanted) {
        var command = request.command();
        // The most frequent commands come first.
        if (command instanceof PutRequest put) {
            return written(store.put(put));
        }
        if (command instanceof TxnRequest txn) {
            return written(store.txn(txn, wanted));
        }
        if (command instanceof DeleteRangeRequest delete) {
            return written(store.deleteRange(delete, wanted));
        }
        if (command instanceof LeaseGrantRequest grant) {
            return granted(lessor.grant(grant.id(), grant.ttlSeconds()));
        }
        if (command instanceof LeaseRevokeRequest revoke) {
            return revoke(revoke.id());
        }
        if (command instanceof LeaseCheckpointRequest checkpoint) {
            lessor.checkpoint(checkpoint.checkpoints());
            return done();
        }
        if (command instanceof CompactionRequest compaction) {
            return compacted(store.compact(compaction.revision()));
        }
        if (command instanceof AlarmRequest alarm) {
            return new Outcome.Done(new ApplyResult.Alarms(alarms.apply(alarm), revision()));
        }
        if (command instanceof ClusterMemberAttrSet attributes) {
            membership.apply(attributes);
            return done();
        }
        if (command instanceof ClusterVersionSet version) {
            return versionChanged(() -> membership.apply(version));
        }
        if (command instanceof DowngradeInfoSet downgrade) {
            membership.apply(downgrade);
            return done();
        }
        if (command instanceof LegacyRequest legacy) {
            return versionChanged(() -> membership.apply(legacy));
        }
        if (command instanceof RangeRequest range) {
            return wanted ? read(store.range(range)) : done();
        }
        if (command instanceof AuthCommand change) {
            return authChanged(change, index);
        }
        // A command that only newer or older versions know. Ignore it, as etcd ignores unknown fields.
        return done();
    }

    private Outcome authChanged(AuthCommand command, long index) {
        var refusal = auth.apply(command, index);
        if (refusal != null) {
            return new Outcome.Refused(refusal);
        }
        if (command instanceof AuthCommand.Authenticate) {
            return new Outcome.Done(new ApplyResult.LoggedIn(index, revision()));
        }
        accessChanged.run();
        return done();
    }

    /** Runs a change that may set the cluster version. Stops the member if it does not support the new version. */
    private Outcome versionChanged(Runnable change) {
        var before = membership.clusterVersion();
        change.run();
        var now = membership.clusterVersion();
        if (!now.equals(before)) {
            ClusterVersions.requireSupported(now);
            if (before.isEmpty()) {
                LOG.atInfo().addKeyValue("cluster-version", brief(now)).log("set initial cluster version");
            } else {
                LOG.atInfo()
                        .addKeyValue("from", brief(before))
                        .addKeyValue("to", brief(now))
                        .log("updated cluster version");
            }
        }
        return done();
    }

    private static String brief(String version) {
        return ReleaseVersion.parse(version).map(ReleaseVersion::brief).orElse(version);
    }

    /**
     * Returns the revision after the last applied command. The store is ahead of {@link #revision} after it has
     * installed a snapshot.
     */
    private long revision() {
        revision = Math.max(revision, store.revision());
        return revision;
    }

    private Outcome done() {
        return new Outcome.Done(new ApplyResult.Done(revision()));
    }

    private Outcome written(WriteResult result) {
        if (result instanceof WriteResult.Refused refused) {
            return new Outcome.Refused(refused.error());
        }
        long made = 0;
        if (result instanceof WriteResult.Put put) {
            made = put.revision();
        } else if (result instanceof WriteResult.Deleted deleted) {
            made = deleted.revision();
        } else if (result instanceof WriteResult.Txn txn) {
            made = txn.revision();
        }
        revision = made;
        return new Outcome.Done(new ApplyResult.Kv(result, made));
    }

    private static Outcome read(RangeResult result) {
        if (result instanceof RangeResult.Rows rows) {
            return new Outcome.Done(new ApplyResult.Done(rows.revision()));
        }
        return new Outcome.Refused(
                result instanceof RangeResult.Compacted ? ErrorCode.COMPACTED : ErrorCode.FUTURE_REVISION);
    }

    private Outcome granted(Lessor.Grant grant) {
        if (grant instanceof Lessor.Grant.Granted granted) {
            return new Outcome.Done(new ApplyResult.LeaseGranted(granted.id(), granted.ttlSeconds(), revision()));
        }
        return new Outcome.Refused(((Lessor.Grant.Refused) grant).error());
    }

    private Outcome revoke(long id) {
        var keys = lessor.revoke(id);
        if (keys == null) {
            return new Outcome.Refused(ErrorCode.LEASE_NOT_FOUND);
        }
        if (!keys.isEmpty()) {
            written(store.deleteKeys(keys));
        }
        return new Outcome.Done(new ApplyResult.LeaseRevoked(revision()));
    }

    private static Outcome compacted(CompactResult result) {
        if (result instanceof CompactResult.Accepted accepted) {
            return new Outcome.Done(new ApplyResult.Compacted(accepted.revision(), accepted.removed()));
        }
        return new Outcome.Refused(((CompactResult.Refused) result).error());
    }
}
