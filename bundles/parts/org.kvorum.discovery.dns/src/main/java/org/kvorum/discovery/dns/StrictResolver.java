// SPDX-License-Identifier: Apache-2.0
package org.kvorum.discovery.dns;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** Queries one server, and fails unless the response is complete and final. dnsjava then asks the next server. */
final class StrictResolver extends SimpleResolver {
    static final Duration TIMEOUT = Duration.ofSeconds(2);

    StrictResolver(InetSocketAddress server) {
        super(server);
        setTimeout(TIMEOUT);
        setIoClientFactory(new BlockingIo());
    }

    @Override
    public CompletionStage<Message> sendAsync(Message query, Executor executor) {
        return super.sendAsync(query, executor).thenCompose(response -> {
            // RFC 6891, section 7: the response of a server without EDNS
            if (response.getRcode() == Rcode.FORMERR && getEDNS() != null) {
                setEDNS(-1);
                return sendAsync(query, executor);
            }
            return checked(response);
        });
    }

    private static CompletionStage<Message> checked(Message response) {
        int code = response.getRcode();
        if (code != Rcode.NOERROR && code != Rcode.NXDOMAIN) {
            return refused("the server responded with " + Rcode.string(code));
        }
        if (response.getHeader().getFlag(Flags.TC)) {
            return refused("the response is truncated, also over TCP");
        }
        if (code == Rcode.NOERROR && response.getSection(Section.ANSWER).isEmpty()) {
            // RFC 2308, section 2.2
            if (has(response, Type.NS) && !has(response, Type.SOA)) {
                return refused("the server only refers to other servers");
            }
            // A wildcard in a search domain gives such a response, at which dnsjava would end the search.
            response.getHeader().setRcode(Rcode.NXDOMAIN);
        }
        return CompletableFuture.completedFuture(response);
    }

    private static boolean has(Message response, int authorityType) {
        return response.getSection(Section.AUTHORITY).stream().anyMatch(record -> record.getType() == authorityType);
    }

    private static CompletionStage<Message> refused(String reason) {
        return CompletableFuture.failedFuture(new IOException(reason));
    }
}
