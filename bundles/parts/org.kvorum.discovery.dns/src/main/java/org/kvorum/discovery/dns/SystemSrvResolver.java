// SPDX-License-Identifier: Apache-2.0
package org.kvorum.discovery.dns;

import java.io.IOException;
import java.util.List;
import org.kvorum.client.dns.SrvRecord;
import org.kvorum.client.dns.SrvResolver;

/** Gives clients on the same class path, such as {@code kvorumctl} and the proxies, the resolver of the members. */
public final class SystemSrvResolver implements SrvResolver {
    /** Called by the service loader. */
    public SystemSrvResolver() {}

    @Override
    public List<SrvRecord> services(String name) throws IOException {
        return DnsClient.ofSystem().services(name).records();
    }
}
