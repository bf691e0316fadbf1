// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.subcommand.watch;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.kvorum.admin.BlockingWatch;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.command.ExternalCommand;
import org.kvorum.cli.command.Invocation;
import org.kvorum.cli.reply.WatchReply;
import org.kvorum.cli.text.GoQuote;
import org.kvorum.proto.etcdserverpb.WatchResponse;
import org.kvorum.proto.mvccpb.Event;

/** Prints the events of a watch, and runs an executable for each. */
final class WatchPrinter {
    private final Invocation call;
    private final List<String> external;

    WatchPrinter(Invocation call, List<String> external) {
        this.call = call;
        this.external = external;
    }

    /** Prints events until the watch ends; returns false if the command was stopped. */
    boolean print(BlockingWatch stream) {
        for (Optional<WatchResponse> next = stream.next(); next.isPresent(); next = stream.next()) {
            WatchResponse response = next.get();
            if (response.getCanceled()) {
                call.errors().print("watch was canceled (" + BlockingWatch.reason(response) + ")");
            } else if (response.getEventsCount() == 0 && response.getCompactRevision() == 0) {
                call.output().print("progress notify: " + response.getHeader().getRevision());
            }
            call.show(new WatchReply(response));
            response.getEventsList().forEach(event -> run(response, event));
            if (response.getCanceled()) {
                return true;
            }
        }
        return false;
    }

    private void run(WatchResponse response, Event event) {
        if (external.isEmpty()) {
            return;
        }
        Map<String, String> variables = Map.of(
                "ETCD_WATCH_REVISION", Long.toString(response.getHeader().getRevision()),
                "ETCD_WATCH_EVENT_TYPE", GoQuote.quote(event.getType().name()),
                "ETCD_WATCH_KEY", GoQuote.quote(event.getKv().getKey()),
                "ETCD_WATCH_VALUE", GoQuote.quote(event.getKv().getValue()));
        try {
            ExternalCommand.run(call, external, variables);
        } catch (CommandFailure failure) {
            String words = external.stream().map(GoQuote::quote).collect(Collectors.joining(" ", "[", "]"));
            call.errors().print("command " + words + " error (" + failure.text() + ")");
            throw new CommandFailure(CommandFailure.ERROR, "");
        }
    }
}
