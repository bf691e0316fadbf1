// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server.auth;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.auth.AuthStore;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.auth.ClientCall;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.member.ApplyResult;
import org.kvorum.api.member.RequestException;
import org.kvorum.command.AuthCommand;
import org.kvorum.command.Command;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.concurrent.FairQueue;
import org.kvorum.concurrent.Futures;

/**
 * Logs users in. Hashing a password takes long, so it has its own loop, which starts with the first login. Thread-safe.
 *
 * <pre>
 *   linearizable read ──► check the password ──► replicate the login ──► users and roles unchanged? ──► token
 *                                 ▲──────────────────────── no ────────────────────┘
 * </pre>
 */
public final class Logins implements AutoCloseable {
    /** All clients log in at once after a restart. Their connections are charged for the memory. */
    private static final int WAITING_MAX = 4096;

    private final AuthStore auth;
    private final Supplier<CompletableFuture<Void>> linearizableRead;
    private final Function<Command, CompletableFuture<ApplyResult>> propose;
    private final Supplier<EventLoop> newLoop;

    /** By host and user name: wrong passwords delay only the logins for the same name from the same host. */
    private final FairQueue<Job<?>> waiting = new FairQueue<>(WAITING_MAX);

    /** Whether the loop has a task that has not begun. */
    private final AtomicBoolean scheduled = new AtomicBoolean();

    private @Nullable EventLoop loop;
    private boolean closed;

    /**
     * Creates the object without a loop.
     *
     * @param linearizableRead completes when this member has applied all earlier changes of users
     * @param propose replicates a command of this member
     */
    public Logins(
            AuthStore auth,
            Supplier<CompletableFuture<Void>> linearizableRead,
            Function<Command, CompletableFuture<ApplyResult>> propose,
            Supplier<EventLoop> newLoop) {
        this.auth = auth;
        this.linearizableRead = linearizableRead;
        this.propose = propose;
        this.newLoop = newLoop;
    }

    /** Logs a user in; completes with a token. */
    public CompletableFuture<String> authenticate(String username, String password, Caller caller) {
        return linearizableRead.get().thenCompose(done -> attempt(username, password, caller));
    }

    private CompletableFuture<String> attempt(String username, String password, Caller caller) {
        return run(caller, username, () -> {
                    long revision = auth.revision();
                    var refusal = auth.checkPassword(username, password);
                    if (refusal != null) {
                        throw new RequestException(refusal);
                    }
                    return revision;
                })
                .thenCompose(revision -> register(username, password, caller, revision));
    }

    private CompletableFuture<String> register(String username, String password, Caller caller, long checkedRevision) {
        var seed = auth.newSeed();
        return propose.apply(new AuthCommand.Authenticate(username, seed)).thenCompose(result -> {
            if (auth.revision() != checkedRevision) {
                // The password may have changed meanwhile.
                return attempt(username, password, caller);
            }
            return CompletableFuture.completedFuture(
                    auth.issue(username, seed, ((ApplyResult.LoggedIn) result).index()));
        });
    }

    /** Returns the hash of a new password. */
    public CompletableFuture<String> hash(String password, Caller caller) {
        return AuthStore.PASSWORD_BYTES_MAX < password.getBytes(StandardCharsets.UTF_8).length
                ? RequestException.failed(ErrorCode.PASSWORD_TOO_LONG)
                : run(caller, "", () -> auth.hash(password));
    }

    private record Job<T>(@Nullable ClientCall call, Callable<T> work, CompletableFuture<T> result) {
        boolean isCanceled() {
            return call != null && call.isCanceled();
        }

        void fail(ErrorCode error) {
            result.completeExceptionally(new RequestException(error));
        }

        void run() {
            Futures.complete(result, work);
        }
    }

    private <T> CompletableFuture<T> run(Caller caller, String username, Callable<T> work) {
        var target = loop();
        if (target == null) {
            return RequestException.failed(ErrorCode.STOPPED);
        }
        var job = new Job<>(caller.call(), work, new CompletableFuture<>());
        var refused = waiting.add(caller.call() == null ? "" : caller.call().remoteHost(), username, job);
        if (refused != null) {
            refused.fail(ErrorCode.TOO_MANY_REQUESTS);
        }
        schedule(target);
        return job.result();
    }

    private void schedule(EventLoop target) {
        if (!scheduled.getAndSet(true)) {
            target.execute(this::runNext);
        }
    }

    /** Runs one job for each task, so that a stop does not wait for the whole queue. */
    private void runNext() {
        scheduled.set(false);
        // The memory of a call is counted only for a short time after its client has left.
        waiting.removeAll(Job::isCanceled).forEach(job -> job.fail(ErrorCode.REQUEST_CANCELED));
        var target = loop();
        var job = waiting.poll();
        if (target != null && job != null) {
            schedule(target);
            job.run();
        }
    }

    private synchronized @Nullable EventLoop loop() {
        if (loop == null && !closed) {
            loop = newLoop.get();
        }
        return loop;
    }

    @Override
    public void close() {
        EventLoop closing;
        synchronized (this) {
            closed = true;
            closing = loop;
            loop = null;
        }
        if (closing != null) {
            closing.close();
        }
    }
}
