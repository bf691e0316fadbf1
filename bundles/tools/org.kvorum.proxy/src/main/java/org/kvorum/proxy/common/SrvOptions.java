// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.common;

import java.io.IOException;
import java.util.List;
import org.kvorum.cli.Values;
import org.kvorum.cli.flags.Flag;
import org.kvorum.client.dns.NameServer;
import org.slf4j.LoggerFactory;

/** The options of an executable that finds the members by SRV records. */
public record SrvOptions(Values flags) {
    /** The flags. */
    public static final List<Flag> FLAGS = List.of(
            Flag.text("discovery-srv", "", "discover the members from the DNS SRV records of this domain")
                    .taking("DOMAIN"),
            Flag.text("discovery-srv-name", "", "suffix of the service names in the SRV records")
                    .taking("NAME"),
            Flag.flag("insecure-discovery", "accept SRV records of members without TLS"));

    /** Returns the domain; empty if the members are given in another way. */
    public String domain() {
        return flags.text("discovery-srv");
    }

    /**
     * Searches the members.
     *
     * @throws IllegalArgumentException if there are no records
     */
    public List<NameServer.ClientEndpoint> find() {
        try {
            return NameServer.ofSystem()
                    .clientEndpoints(
                            flags.text("discovery-srv"),
                            flags.text("discovery-srv-name"),
                            flags.is("insecure-discovery"),
                            url -> LoggerFactory.getLogger(SrvOptions.class)
                                    .atWarn()
                                    .addKeyValue("endpoint", url)
                                    .log("ignored an endpoint without TLS"));
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
