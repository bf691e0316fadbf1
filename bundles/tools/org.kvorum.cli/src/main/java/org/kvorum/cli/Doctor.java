// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Future;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.bytes.Bytes;
import org.kvorum.cli.subcommand.doctor.Examination;
import org.kvorum.client.diagnosis.ClusterObservations;
import org.kvorum.client.net.HttpGetResponse;
import org.osgi.annotation.versioning.ConsumerType;

/** The examination of {@code doctor}, for a program that has its own way to the members. */
public final class Doctor {
    private Doctor() {}

    /**
     * The way to the members. Thread-safe; its methods may block. A failure is an {@link IOException} that says why.
     */
    @ConsumerType
    public interface Members {
        /** Calls a method at an endpoint, and returns its encoded response. */
        Future<Bytes> call(String endpoint, ApiMethod method, Bytes request);

        /** Returns the response to an HTTP GET request to an endpoint. */
        HttpGetResponse page(String endpoint, String path) throws IOException;

        /** Returns whether a call reaches the endpoint without a connection, also if its port is closed. */
        default boolean isLocal(String endpoint) {
            return false;
        }
    }

    /** The failure of a call that has no way to its member. */
    public static final class NotAskedException extends IOException {
        private static final long serialVersionUID = 1;

        /** Creates an exception that says why there is no way. */
        public NotAskedException(String reason) {
            super(reason);
        }
    }

    /**
     * Collects the facts about a cluster. Blocks for more than a second.
     *
     * @param endpoints where it begins; it goes on to the client URLs of the members that have not answered there
     * @param timeout of each request
     * @param clock must not jump during the examination
     * @throws CommandFailure if the thread is interrupted
     */
    public static ClusterObservations examine(
            Members members, List<String> endpoints, Duration timeout, InstantSource clock) {
        return Examination.facts(members, endpoints, timeout, clock);
    }
}
