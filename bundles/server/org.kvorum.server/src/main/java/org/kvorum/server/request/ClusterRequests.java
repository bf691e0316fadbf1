// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.request;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.cluster.Membership;
import org.kvorum.api.member.MemberChange;
import org.kvorum.api.member.MemberCluster;
import org.kvorum.api.member.MemberInfo;
import org.kvorum.api.member.RepairApproval;
import org.kvorum.api.member.RequestException;
import org.kvorum.bytes.Bytes;
import org.kvorum.command.RequestText;
import org.kvorum.concurrent.Cancellable;
import org.kvorum.server.cluster.MemberQueries;
import org.kvorum.server.cluster.Promotion;
import org.kvorum.server.cluster.Reconfiguration;
import org.kvorum.server.runtime.Extensions;

/** The requests for the membership. */
public record ClusterRequests(
        Dispatcher dispatcher,
        Membership membership,
        Reconfiguration reconfiguration,
        Promotion promotion,
        MemberQueries questions,
        Extensions extensions)
        implements MemberCluster {
    @Override
    public List<MemberInfo> members() {
        return membership.members();
    }

    @Override
    public CompletableFuture<MemberChange> addMember(List<String> peerUrls, boolean learner, Caller caller) {
        return dispatcher.change(
                ApiMethod.MEMBER_ADD,
                text(peerUrls) + "learner:" + learner,
                caller,
                () -> dispatcher.writes().ifMetadataFits(() -> reconfiguration.add(peerUrls, learner)));
    }

    @Override
    public CompletableFuture<MemberChange> removeMember(long id, Caller caller) {
        return dispatcher.change(
                ApiMethod.MEMBER_REMOVE, RequestText.member(id), caller, () -> reconfiguration.remove(id));
    }

    @Override
    public CompletableFuture<?> approveRepair(RepairApproval approval, Caller caller) {
        return dispatcher.change(
                ApiMethod.APPROVE_REPAIR,
                "token:" + Long.toHexString(approval.token()),
                caller,
                () -> extensions
                        .recovery()
                        .map(recovery -> recovery.approve(approval).thenApply(done -> true))
                        .orElseGet(() -> RequestException.failed(ErrorCode.STALE_APPROVAL)));
    }

    @Override
    public CompletableFuture<MemberChange> updateMember(long id, List<String> peerUrls, Caller caller) {
        return dispatcher.change(
                ApiMethod.MEMBER_UPDATE,
                RequestText.member(id) + text(peerUrls),
                caller,
                () -> dispatcher.writes().ifMetadataFits(() -> reconfiguration.update(id, peerUrls)));
    }

    @Override
    public CompletableFuture<MemberChange> promoteMember(long id, Caller caller) {
        return dispatcher.change(
                ApiMethod.MEMBER_PROMOTE, RequestText.member(id), caller, () -> promotion.promote(id, caller.token()));
    }

    private static String text(List<String> peerUrls) {
        return RequestText.text("peer_urls", String.join(",", peerUrls));
    }

    @Override
    public CompletableFuture<Optional<Bytes>> query(long id, String topic, String query, Duration timeout) {
        return dispatcher.lifecycle().track(questions.ask(id, topic, query, timeout));
    }

    @Override
    public Cancellable handleQueries(String topic, Function<String, CompletionStage<Bytes>> handler) {
        return questions.register(topic, handler);
    }
}
