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
import org.kvorum.command.OtherCommand;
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
        return switch (command) {
            case PutRequest put -> written(store.put(put));
            case TxnRequest txn -> written(store.txn(txn, wanted));
            case DeleteRangeRequest delete -> written(store.deleteRange(delete, wanted));
            case LeaseGrantRequest grant -> granted(lessor.grant(grant.id(), grant.ttlSeconds()));
            case LeaseRevokeRequest revoke -> revoke(revoke.id());
            case LeaseCheckpointRequest checkpoint -> {
                lessor.checkpoint(checkpoint.checkpoints());
                yield done();
            }
            case CompactionRequest compaction -> compacted(store.compact(compaction.revision()));
            case AlarmRequest alarm -> new Outcome.Done(new ApplyResult.Alarms(alarms.apply(alarm), revision()));
            case ClusterMemberAttrSet attributes -> {
                membership.apply(attributes);
                yield done();
            }
            case ClusterVersionSet version -> versionChanged(() -> membership.apply(version));
            case DowngradeInfoSet downgrade -> {
                membership.apply(downgrade);
                yield done();
            }
            case LegacyRequest legacy -> versionChanged(() -> membership.apply(legacy));
            case RangeRequest range -> wanted ? read(store.range(range)) : done();
            case AuthCommand change -> authChanged(change, index);
            // A command that only newer or older versions know. Ignore it, as etcd ignores unknown fields.
            case OtherCommand _ -> done();
        };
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
        return switch (result) {
            case WriteResult.Refused refused -> new Outcome.Refused(refused.error());
            case WriteResult.Put put -> written(put, put.revision());
            case WriteResult.Deleted deleted -> written(deleted, deleted.revision());
            case WriteResult.Txn txn -> written(txn, txn.revision());
        };
    }

    private Outcome written(WriteResult result, long made) {
        revision = made;
        return new Outcome.Done(new ApplyResult.Kv(result, made));
    }

    private static Outcome read(RangeResult result) {
        return switch (result) {
            case RangeResult.Rows rows -> new Outcome.Done(new ApplyResult.Done(rows.revision()));
            case RangeResult.Compacted _ -> new Outcome.Refused(ErrorCode.COMPACTED);
            case RangeResult.FutureRevision _ -> new Outcome.Refused(ErrorCode.FUTURE_REVISION);
        };
    }

    private Outcome granted(Lessor.Grant grant) {
        return switch (grant) {
            case Lessor.Grant.Granted granted ->
                new Outcome.Done(new ApplyResult.LeaseGranted(granted.id(), granted.ttlSeconds(), revision()));
            case Lessor.Grant.Refused(var error) -> new Outcome.Refused(error);
        };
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
