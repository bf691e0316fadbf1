// SPDX-License-Identifier: Apache-2.0
package org.kvorum.admin.doctor;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.kvorum.admin.BlockingRpc;
import org.kvorum.admin.diagnosis.ClockOffset;
import org.kvorum.admin.diagnosis.ClusterObservations;
import org.kvorum.admin.diagnosis.Observation;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.member.Inspection;
import org.kvorum.api.member.MemberFault;
import org.kvorum.bytes.Bytes;
import org.kvorum.proto.etcdserverpb.MemberListResponse;
import org.kvorum.proto.etcdserverpb.StatusResponse;

/**
 * The responses of one endpoint to all queries. None of them needs a quorum.
 *
 * @param observation empty if the endpoint has not responded
 * @param failure why it has not returned its status
 */
record EndpointProbe(
        String endpoint,
        Optional<Observation> observation,
        Optional<Scrape> scrape,
        Optional<ClusterObservations.Failure> failure) {
    /** Fails if the member is corrupt or deadlocked. Needs no user. */
    private static final String HEALTH = "/health?serializable=true&exclude=NOSPACE";

    private record Inspected(Inspection inspection, ClockOffset clock) {}

    /**
     * Queries an endpoint, and waits for its responses.
     *
     * @param earlier the scrape of the last probe
     */
    static EndpointProbe of(ParallelRequests requests, String endpoint, Optional<Scrape> earlier) {
        var sent = requests.now();
        var page = requests.page(endpoint, "/metrics").thenApply(got -> Scrape.of(got, sent, requests.now()));
        var status = requests.ask(
                endpoint, ApiMethod.STATUS, Bytes.EMPTY, got -> BlockingRpc.parse(StatusResponse.parser(), got));
        var list = requests.ask(
                endpoint,
                ApiMethod.MEMBER_LIST,
                Bytes.EMPTY,
                got -> Statuses.members(BlockingRpc.parse(MemberListResponse.parser(), got)));
        var inspected = requests.ask(endpoint, ApiMethod.INSPECT, Bytes.EMPTY, got -> {
            var inspection = Inspection.decode(got);
            return new Inspected(
                    inspection, ClockOffset.of(inspection.time(), Duration.ofMillis(1), sent, requests.now()));
        });

        var scraped = ProbeResult.of(page);
        // A call waits for a connection until its deadline; the page fails immediately. A shell needs no connection.
        if (scraped.cannotConnect() && !requests.isLocal(endpoint)) {
            var failure = requests.waitReason(endpoint)
                    .map(reason -> new ClusterObservations.Failure(reason, true, true))
                    .or(scraped::failure);
            return new EndpointProbe(endpoint, Optional.empty(), Optional.empty(), failure);
        }
        var told = ProbeResult.of(status);
        // Behind a balancer, another member may have served the page.
        var scrape = scraped.value()
                .filter(got -> got.memberId() != 0
                        && told.value()
                                .map(own -> own.getHeader().getMemberId() == got.memberId())
                                .orElse(true));
        if (told.value().isEmpty()) {
            return new EndpointProbe(
                    endpoint,
                    scrape.map(got -> ofMetrics(requests, endpoint, got, earlier, told.error())),
                    scrape,
                    told.failure());
        }
        var response = told.value().get();
        var own = ProbeResult.of(inspected).value();
        var inspection = own.map(Inspected::inspection);
        var observation = new Observation(
                endpoint,
                Statuses.of(
                        response, scrape.map(got -> got.status().quotaBytes()).orElse(0L)),
                response.getVersion(),
                build(ProbeResult.of(inspected), scrape),
                inspection
                        .map(Inspection::members)
                        .or(() -> ProbeResult.of(list).value())
                        .orElse(List.of()),
                inspection.flatMap(Inspection::fault).or(() -> Statuses.fault(response)),
                "",
                own.map(Inspected::clock).or(() -> scrape.flatMap(Scrape::clock)),
                scrape.map(got -> got.measurements(earlier)),
                inspection);
        return new EndpointProbe(endpoint, Optional.of(observation), scrape, Optional.empty());
    }

    /** A request that fails for another reason than an unknown method does not show that the member is etcd. */
    private static String build(ProbeResult<Inspected> inspected, Optional<Scrape> scrape) {
        if (inspected.cause().orElse(null) instanceof KvorumException refusal
                && refusal.status() == StatusCode.UNIMPLEMENTED) {
            return Observation.buildOf(Optional.empty());
        }
        return inspected
                .value()
                .map(own -> Observation.buildOf(own.inspection().build()))
                .or(() -> scrape.map(Scrape::build))
                .orElse("");
    }

    /** With authentication, nobody can log in while there is no quorum. The HTTP pages still have most of the data. */
    private static Observation ofMetrics(
            ParallelRequests requests, String endpoint, Scrape scrape, Optional<Scrape> earlier, String refusal) {
        var health = ProbeResult.of(requests.page(endpoint, HEALTH));
        return new Observation(
                endpoint,
                scrape.status(),
                scrape.version(),
                scrape.build(),
                scrape.members(),
                health.value().isPresent() ? Optional.empty() : Optional.of(new MemberFault(false, health.error())),
                refusal,
                scrape.clock(),
                Optional.of(scrape.measurements(earlier)),
                Optional.empty());
    }
}
