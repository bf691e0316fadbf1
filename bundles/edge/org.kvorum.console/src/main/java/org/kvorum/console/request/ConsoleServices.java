// SPDX-License-Identifier: Apache-2.0
package org.kvorum.console.request;

import java.util.List;
import java.util.Optional;
import org.kvorum.api.assembly.InstalledPlugins;
import org.kvorum.api.client.rpc.RpcChannel;
import org.kvorum.api.rpc.CallerChannels;
import org.kvorum.api.rpc.SlowRequests.SlowRequest;
import org.kvorum.settings.MemberSettings;
import org.kvorum.spi.metrics.MetricsSnapshot;
import org.osgi.framework.BundleContext;

/** The console's view of other bundles, which may come and go. */
public interface ConsoleServices {
    /** Returns the current settings of the member. */
    MemberSettings settings();

    /** Returns the current metrics of the member. Takes milliseconds. */
    MetricsSnapshot metrics();

    /** Returns the page of the metrics, in the text format of Prometheus. Takes milliseconds. */
    String metricsPage();

    /** Returns the member's own channel to its services; empty while it serves no clients. */
    Optional<RpcChannel> channel();

    /** Returns the last slow requests. */
    List<SlowRequest> slowRequests();

    /** Returns the channels to the member; empty while it serves no clients. */
    Optional<CallerChannels> channels();

    /** Returns the framework. */
    BundleContext framework();

    /** Returns the plugins of the process. May wait for the framework. */
    List<InstalledPlugins.Plugin> plugins();

    /** Returns the pages of other bundles. */
    List<Page> pages();

    /**
     * A page of another bundle.
     *
     * @param path where its files are
     */
    record Page(String title, String path) {}
}
