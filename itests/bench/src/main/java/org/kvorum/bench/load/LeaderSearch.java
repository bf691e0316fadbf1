// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.load;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.kvorum.bench.h2.Link;
import org.kvorum.bench.h2.Links;
import org.kvorum.bench.h2.Method;

/** Finds the leader of a cluster by querying all members until they agree. */
public final class LeaderSearch {
    private LeaderSearch() {}

    /** The response of one member; 0 means no member. */
    private record Member(long id, long leader) {}

    /** Returns the index of the leader in {@code servers}, which must contain all members. */
    public static int among(List<InetSocketAddress> servers, Duration limit) throws IOException, InterruptedException {
        long start = Ticks.nanos();
        try (Links links = Links.open(servers, servers.size())) {
            while (Ticks.nanos() - start < limit.toNanos()) {
                List<Member> members = new ArrayList<>();
                for (Link link : links.all()) {
                    var status =
                            Exchange.untilOk(link, Method.STATUS, _ -> {}, response -> members.add(read(response)));
                    Exchange.await(status, limit, "the members do not agree on a leader");
                }
                long leader = members.getFirst().leader;
                int index = members.stream().map(Member::id).toList().indexOf(leader);
                if (index >= 0 && members.stream().allMatch(member -> member.leader == leader)) {
                    return index;
                }
            }
        }
        throw new IOException("the members do not agree on a leader within " + limit);
    }

    private static Member read(WireReader status) {
        long id = status.find(1) ? new WireReader().enter(status).findNumber(2) : 0;
        return new Member(id, status.findNumber(4));
    }
}
