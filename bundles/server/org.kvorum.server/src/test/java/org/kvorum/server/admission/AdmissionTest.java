// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.kvorum.server.LocalCluster.get;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.MethodAccess;
import org.kvorum.api.member.AdmissionRequest;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.telemetry.Metrics;
import org.kvorum.command.AuthCommand;
import org.kvorum.env.system.SystemEnvironment;
import org.kvorum.policy.FilePolicyFactory;
import org.kvorum.server.auth.PermissionChecker;
import org.kvorum.server.request.KeyRequests;

final class AdmissionTest extends Guarded {
    /** A signed token has the auth revision of its login. */
    @Test
    void aNewPasswordEndsOlderLoginsForEveryMethod() throws Exception {
        start();
        var root = Caller.user("root", member.users().auth().revision(), "");
        var signed = new AdmissionRequest(ApiMethod.SNAPSHOT, List.of(), () -> "");
        var permissions =
                new PermissionChecker(member.users().auth(), member.leases().lessor());

        change(new AuthCommand.RoleAdd("unrelated"));
        assertThat(permissions.check(signed, root)).as("as in etcd").isNull();
        change(new AuthCommand.UserChangePassword("root", ""));
        assertThat(ApiMethod.all())
                .filteredOn(method -> method.access() != MethodAccess.EVERYBODY)
                .allSatisfy(method -> assertThat(permissions.check(AdmissionRequest.withoutKeys(method, ""), root))
                        .isEqualTo(ErrorCode.AUTH_OLD_REVISION));

        member = restarted();
        assertThat(member.users().auth().checkLogin(root)).isEqualTo(ErrorCode.AUTH_OLD_REVISION);
        assertThat(member.users().auth().checkLogin(as("root"))).isNull();
    }

    private KvorumMember restarted() throws Exception {
        cluster.stop("m");
        return cluster.restart("m");
    }

    @Test
    void aCertificateWithoutANameIsAUserWithoutPermissions() throws Exception {
        start();
        var nameless = Caller.user("", member.users().auth().revision(), "");

        assertThat(error(member.keys().range(read("/"), nameless))).isEqualTo(ErrorCode.PERMISSION_DENIED.text());
        assertThat(error(member.propose(put("/a", 1), nameless))).isEqualTo(ErrorCode.PERMISSION_DENIED.text());
        assertThat(error(member.maintenance().defragment(nameless))).isEqualTo(ErrorCode.USER_EMPTY.text());
        assertThat(error(member.leases().leaseIds(nameless))).isEmpty();
    }

    /** The check before the proposal must not refuse for users and roles that are out of date. */
    @Test
    void aMemberThatIsBehindCatchesUpBeforeItRefuses() throws Exception {
        start();
        var caughtUp = new CompletableFuture<Void>();
        var permissions =
                new PermissionChecker(member.users().auth(), member.leases().lessor());
        try (var policy = new FilePolicyFactory()
                .open(
                        ((KeyRequests) member.keys()).store(),
                        permissions.lessor(),
                        permissions.auth(),
                        cluster.config("m", "new"),
                        new SystemEnvironment(),
                        Metrics.none())) {
            var admission = new Admission(permissions, policy, () -> AuthFreshness.CURRENT, () -> caughtUp);
            var response = admission.run(
                    AdmissionRequest.of(put("/a", 1)), as("eve"), true, CompletableFuture::completedFuture);
            change(new AuthCommand.UserGrantRole("eve", "all"));
            assertThat(response).isNotDone();
            caughtUp.complete(null);

            assertThat(get(response).authRevision())
                    .isEqualTo(member.users().auth().revision());
        }
    }
}
