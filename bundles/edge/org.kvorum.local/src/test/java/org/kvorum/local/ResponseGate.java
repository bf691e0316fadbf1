// SPDX-License-Identifier: Apache-2.0
package org.kvorum.local;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberKeys;
import org.kvorum.api.member.MemberLeases;

/** Wraps a member, to delay its responses or to refuse requests. */
final class ResponseGate implements InvocationHandler {
    private static final CompletableFuture<Void> OPEN = CompletableFuture.completedFuture(null);

    private final KvorumMember member;
    private final AtomicInteger refusals = new AtomicInteger();
    private volatile Function<String, CompletableFuture<Void>> gate = method -> OPEN;

    ResponseGate(KvorumMember member) {
        this.member = member;
    }

    /** Returns the wrapped member. */
    KvorumMember front() {
        return (KvorumMember) Proxy.newProxyInstance(
                KvorumMember.class.getClassLoader(),
                new Class<?>[] {KvorumMember.class, MemberKeys.class, MemberLeases.class},
                this);
    }

    /** Delays the responses of a method until the future completes. The method still runs at once. */
    void holdBack(String method, CompletableFuture<Void> until) {
        gate = asked -> asked.equals(method) ? until : OPEN;
    }

    /** Refuses the next calls of a method. */
    void refuse(String method, int times, Throwable refusal) {
        var left = new AtomicInteger(times);
        gate = asked -> {
            if (!asked.equals(method) || left.getAndDecrement() <= 0) {
                return OPEN;
            }
            refusals.incrementAndGet();
            return CompletableFuture.failedFuture(refusal);
        };
    }

    /** Returns how many calls have been refused. */
    int refusals() {
        return refusals.get();
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
        if (method.getReturnType().isInstance(proxy)) {
            return proxy;
        }
        var role = method.getDeclaringClass();
        Object target =
                role == MemberKeys.class ? member.keys() : role == MemberLeases.class ? member.leases() : member;
        boolean answersLater = method.getReturnType() == CompletableFuture.class;
        var opens = answersLater ? gate.apply(method.getName()) : OPEN;
        if (opens.isCompletedExceptionally()) {
            return opens;
        }
        try {
            var response = method.invoke(target, arguments);
            return answersLater ? opens.thenCompose(open -> (CompletableFuture<?>) response) : response;
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
