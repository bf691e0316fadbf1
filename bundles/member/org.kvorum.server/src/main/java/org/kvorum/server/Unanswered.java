// SPDX-License-Identifier: Apache-2.0
package org.kvorum.server;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.kvorum.api.kv.ErrorCode;
import org.kvorum.api.member.RequestException;

/**
 * Tracks the pending answers of a member. A closed loop drops its tasks; {@link #end} then fails their answers, so that
 * no caller waits forever. Thread-safe.
 */
final class Unanswered {
    private final AtomicLong questions = new AtomicLong();
    private final Map<Long, CompletableFuture<?>> waiting = new ConcurrentHashMap<>();
    private volatile boolean ended;

    /** Tracks an answer until it is complete, and returns it. */
    <T> CompletableFuture<T> keep(CompletableFuture<T> answer) {
        if (answer.isDone()) {
            return answer;
        }
        long number = questions.incrementAndGet();
        waiting.put(number, answer);
        var unused = answer.whenComplete((value, failure) -> waiting.remove(number));
        // Read this after adding the answer: either end() sees the answer or we see the end. Do not reorder.
        if (ended) {
            stopped(answer);
        }
        return answer;
    }

    /** Fails every pending answer, and every later one, with {@link ErrorCode#STOPPED}. */
    void end() {
        ended = true;
        waiting.values().forEach(Unanswered::stopped);
    }

    private static void stopped(CompletableFuture<?> answer) {
        answer.completeExceptionally(new RequestException(ErrorCode.STOPPED));
    }
}
