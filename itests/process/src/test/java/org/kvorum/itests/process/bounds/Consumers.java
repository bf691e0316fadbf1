// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.bounds;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import org.kvorum.itests.support.MemberProcess;

/** How clients read the responses. */
enum Consumers {
    FAST,
    /** Reads nothing while the data changes, and for a second after that. */
    SLOW,
    /** A fast one, and many slow ones that leave early. The member may refuse any of them. */
    MANY,
    /** A fast one, with writes to another key while it reads. */
    WRITING;

    private static final int CROWD = 100;
    /** The others leave when so many have a response, because each one may cost a scan of all data. */
    private static final int CROWD_SERVED = 5;

    private static final Duration STALL = Duration.ofSeconds(1);

    /** Something that happens while the clients wait for responses. */
    @FunctionalInterface
    interface Change {
        Change NONE = () -> {};

        void run() throws Exception;
    }

    /** What the client has received, and the error that has ended its call; empty for none. */
    record Result(Tally tally, String error) {
        String summary() {
            return error.isEmpty() ? tally.valueBytes() + " B of values" : error;
        }
    }

    /** Reads the responses up to their end. */
    Result read(Fixture fixture, Callable<Responses> request) throws Exception {
        return read(fixture, request, Change.NONE, tally -> false);
    }

    /** Sends the request, makes the change, and reads until the responses end or are complete. */
    Result read(Fixture fixture, Callable<Responses> request, Change change, Predicate<Tally> complete)
            throws Exception {
        var threads = Executors.newCachedThreadPool();
        var resume = new CountDownLatch(1);
        try (var responses = request.call()) {
            var crowd = new ExecutorCompletionService<String>(threads);
            var connections = new ConcurrentLinkedQueue<Responses>();
            for (int i = 0; this == MANY && i < CROWD; i++) {
                var unused = crowd.submit(() -> stall(request, connections, resume));
            }
            var result = threads.submit(() -> {
                if (this == SLOW) {
                    resume.await();
                }
                return drain(fixture, responses, complete);
            });
            change.run();
            if (this == WRITING) {
                fixture.probe();
            } else if (this != FAST) {
                MemberProcess.pause(STALL);
            }
            resume.countDown();
            for (int i = 0; this == MANY && i < CROWD_SERVED; i++) {
                crowd.take().get();
            }
            for (var connection : connections) {
                connection.close();
            }
            for (int i = CROWD_SERVED; this == MANY && i < CROWD; i++) {
                crowd.take().get();
            }
            return result.get();
        } finally {
            threads.shutdownNow();
        }
    }

    private String stall(Callable<Responses> request, Queue<Responses> connections, CountDownLatch resume)
            throws Exception {
        try (var responses = request.call()) {
            connections.add(responses);
            resume.await();
            responses.awaitFirstByte();
            return "";
        } catch (IOException e) {
            return describe(e);
        }
    }

    private Result drain(Fixture fixture, Responses responses, Predicate<Tally> complete) throws IOException {
        var tally = new Tally();
        try {
            for (int messages = 1; !complete.test(tally) && responses.next(tally); messages++) {
                if (tally.count("canceled") > 0) {
                    return new Result(tally, "canceled: " + tally.reason());
                }
                if (this == WRITING && Integer.bitCount(messages) == 1) {
                    fixture.probe();
                }
            }
            return new Result(tally, "");
        } catch (IOException e) {
            return new Result(tally, describe(e));
        }
    }

    /** Throws the failure, unless a member may end a call in this way. */
    private String describe(IOException failure) throws IOException {
        if (failure instanceof Responses.Refusal) {
            return String.valueOf(failure.getMessage());
        }
        if (this == MANY && !(failure instanceof SocketTimeoutException)) {
            return "disconnected";
        }
        throw failure;
    }
}
