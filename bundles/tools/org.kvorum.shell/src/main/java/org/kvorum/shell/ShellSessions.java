// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import org.apache.felix.service.command.CommandProcessor;
import org.apache.felix.service.command.Converter;
import org.apache.felix.service.threadio.ThreadIO;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.KvorumBuild;
import org.kvorum.cli.Commands;
import org.kvorum.cli.shell.ShellConnection.ShellUser;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;

/**
 * Opens the sessions of Kvorum's own shell, at the terminal and on the socket. Other shells in the framework, such as
 * that of Karaf, only get the commands. Thread-safe.
 */
@Component(service = ShellSessions.class)
public final class ShellSessions {
    private final BundleContext context;
    private final CommandProcessor processor;
    private final @Nullable ThreadIO streams;
    private final LocalMembers targets;
    private final Environment environment;
    private @Nullable ServiceRegistration<Converter> converter;

    /** Creates the component. */
    @Activate
    public ShellSessions(
            BundleContext context,
            @Reference(name = "processor") CommandProcessor processor,
            @Reference(name = "streams", cardinality = ReferenceCardinality.OPTIONAL) @Nullable ThreadIO streams,
            @Reference(name = "targets") LocalMembers targets,
            @Reference(name = "environment") Environment environment) {
        this.environment = environment;
        this.context = context;
        this.processor = processor;
        this.streams = streams;
        this.targets = targets;
    }

    /** Opens a session. */
    synchronized ShellSession open(ShellUser user) {
        var bundles = new BundleCommands(context);
        if (converter == null) {
            // only now, because it is valid for all shells of the framework
            converter = context.registerService(Converter.class, bundles, null);
        }
        var session = new ShellSession(
                processor,
                streams,
                user,
                greeting(),
                new Candidates(Commands.ofShell(), targets, context),
                new ScriptLimit(environment.memory().heapBytes() / 16));
        bundles.addTo(session);

        return session;
    }

    private String greeting() {
        var names = targets.settings().names();
        return "Kvorum " + KvorumBuild.CURRENT.version() + ", "
                + (names.isEmpty()
                        ? "no member"
                        : (names.size() == 1 ? "member " : "members ") + String.join(", ", names))
                + ". Type 'help' for the commands, 'platform' for engines and plugins.";
    }

    @Deactivate
    synchronized void close() {
        if (converter != null) {
            converter.unregister();
        }
    }
}
