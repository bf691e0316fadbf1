// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.kvorum.admin.BlockingRpc;
import org.kvorum.admin.diagnosis.Observation;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.bytes.Bytes;
import org.kvorum.client.net.HttpGetResponse;
import org.kvorum.proto.etcdserverpb.MemberListResponse;
import org.kvorum.proto.etcdserverpb.StatusResponse;

final class DoctorTest {
    private static final List<String> URLS = List.of("http://m1:2379", "http://m2:2379");

    /** Two members, which list each other only after the doctor's pause. */
    private static final class Busy implements Doctor.Members {
        private volatile boolean paused;

        @Override
        public Future<Bytes> call(String endpoint, ApiMethod method, Bytes request) {
            if (method.equals(ApiMethod.STATUS)) {
                var status = StatusResponse.newBuilder().setLeader(1);
                status.getHeaderBuilder().setMemberId(URLS.indexOf(endpoint) + 1L);
                return CompletableFuture.completedFuture(BlockingRpc.encode(status.build()));
            }
            if (method.equals(ApiMethod.MEMBER_LIST) && paused) {
                var list = MemberListResponse.newBuilder();
                URLS.forEach(url ->
                        list.addMembersBuilder().setID(URLS.indexOf(url) + 1L).addClientURLs(url));
                return CompletableFuture.completedFuture(BlockingRpc.encode(list.build()));
            }
            return CompletableFuture.failedFuture(new IOException("no response"));
        }

        @Override
        public HttpGetResponse page(String endpoint, String path) throws IOException {
            throw new IOException("no response");
        }

        @Override
        public boolean isLocal(String endpoint) {
            return true;
        }

        @Override
        public boolean awaitStop(Duration time) {
            paused = true;
            return false;
        }
    }

    @Test
    void queriesAMemberThatIsNamedLate() {
        try (var doctor = new Doctor(new Busy(), URLS.subList(0, 1), Duration.ofMinutes(1), InstantSource.system())) {
            assertThat(doctor.examine(false).observations())
                    .extracting(Observation::endpoint)
                    .isEqualTo(URLS);
        }
    }
}
