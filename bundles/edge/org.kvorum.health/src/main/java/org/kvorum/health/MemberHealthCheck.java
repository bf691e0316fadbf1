// SPDX-License-Identifier: Apache-2.0
package org.kvorum.health;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberCheck;
import org.kvorum.concurrent.Uninterruptible;

/** One health check of one member. Blocks until the member has responded. */
final class MemberHealthCheck implements HealthCheck {
    /** Longer than the timeout of a read. Executors with a shorter timeout report it themselves. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final KvorumMember member;
    private final MemberCheck check;

    MemberHealthCheck(KvorumMember member, MemberCheck check) {
        this.member = member;
        this.check = check;
    }

    @Override
    public Result execute() {
        try {
            return Uninterruptible.call(() -> check.run(member))
                    .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .map(wrong -> new Result(Result.Status.CRITICAL, wrong))
                    .orElseGet(() -> new Result(Result.Status.OK, check.id() + " ok"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Result(Result.Status.HEALTH_CHECK_ERROR, "interrupted while checking the member", e);
        } catch (TimeoutException e) {
            return new Result(Result.Status.CRITICAL, "no response within " + TIMEOUT.toSeconds() + " s");
        } catch (ExecutionException e) {
            return new Result(Result.Status.HEALTH_CHECK_ERROR, "the check could not run", e);
        }
    }
}
