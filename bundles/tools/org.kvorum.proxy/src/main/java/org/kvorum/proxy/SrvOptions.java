// SPDX-License-Identifier: Apache-2.0
package org.kvorum.proxy;

import org.kvorum.ctl.SrvEndpoints;
import java.util.List;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/** The options of a program that finds the members by SRV records. */
public final class SrvOptions {
    @Option(
            names = "--discovery-srv",
            paramLabel = "DOMAIN",
            defaultValue = "",
            description = "Find the members by the SRV records of this domain.")
    private String domain = "";

    @Option(
            names = "--discovery-srv-name",
            paramLabel = "NAME",
            defaultValue = "",
            description = "Suffix of the service names in the SRV records.")
    private String suffix = "";

    @Option(
            names = "--insecure-discovery",
            arity = "0..1",
            fallbackValue = "true",
            description = "Accept SRV records of members without TLS.")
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
     * @throws org.kvorum.cli.CommandFailure if there are no records
     */
    public List<SrvEndpoints.Found> find() {
        return new SrvEndpoints(domain, suffix).find(insecure, url -> LoggerFactory.getLogger(SrvOptions.class)
                .atWarn()
                .addKeyValue("endpoint", url)
                .log("ignored an endpoint without TLS"));
    }
}
