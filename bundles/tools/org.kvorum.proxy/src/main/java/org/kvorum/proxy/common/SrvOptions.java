// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy.common;

import java.io.IOException;
import java.util.List;
import org.kvorum.client.net.NameServer;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/** The options of an executable that finds the members by SRV records. */
public final class SrvOptions {
    @Option(
            names = "--discovery-srv",
            paramLabel = "DOMAIN",
            description = "Find the members by the SRV records of this domain.")
    private String domain = "";

    @Option(
            names = "--discovery-srv-name",
            paramLabel = "NAME",
            description = "Suffix of the service names in the SRV records.")
    private String suffix = "";

    @Option(names = "--insecure-discovery", description = "Accept SRV records of members without TLS.")
    private boolean insecure;

    /** Creates the options. */
    public SrvOptions() {}

    /** Returns the domain; empty if the members are given in another way. */
    public String domain() {
        return domain;
    }

    /**
     * Searches the members.
     *
     * @throws IllegalArgumentException if there are no records
     */
    public List<NameServer.ClientEndpoint> find() {
        try {
            return NameServer.ofSystem()
                    .clientEndpoints(domain, suffix, insecure, url -> LoggerFactory.getLogger(SrvOptions.class)
                            .atWarn()
                            .addKeyValue("endpoint", url)
                            .log("ignored an endpoint without TLS"));
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
