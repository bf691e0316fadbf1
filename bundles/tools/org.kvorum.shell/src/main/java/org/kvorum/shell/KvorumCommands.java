// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.io.InputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Descriptor;
import org.apache.felix.service.command.Process;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.cli.Connector;
import org.kvorum.cli.Execution;
import org.kvorum.cli.MemberHost;
import org.kvorum.cli.StandardStreams;
import org.kvorum.cli.Stop;
import org.kvorum.spi.metrics.MetricsSource;
import org.osgi.framework.BundleContext;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.runtime.ServiceComponentRuntime;

/**
 * The commands of the scope {@code kvorum}. Those of kvorumctl take its arguments and flags and run on the member
 * itself; {@code --json} means {@code -w json}. With several members in the framework, {@code --member NAME} or the
 * session variable {@code kvorum.member} selects one.
 */
@Component(
        service = KvorumCommands.class,
        property = {
            "osgi.command.scope=kvorum",
            "osgi.command.function=alarm",
            "osgi.command.function=auth",
            "osgi.command.function=check",
            "osgi.command.function=compact",
            "osgi.command.function=compaction",
            "osgi.command.function=config",
            "osgi.command.function=connections",
            "osgi.command.function=defrag",
            "osgi.command.function=del",
            "osgi.command.function=diff",
            "osgi.command.function=discovery",
            "osgi.command.function=doctor",
            "osgi.command.function=downgrade",
            "osgi.command.function=elect",
            "osgi.command.function=elections",
            "osgi.command.function=endpoint",
            "osgi.command.function=get",
            "osgi.command.function=history",
            "osgi.command.function=lease",
            "osgi.command.function=lock",
            "osgi.command.function=member",
            "osgi.command.function=movel",
            "osgi.command.function=platform",
            "osgi.command.function=put",
            "osgi.command.function=raft",
            "osgi.command.function=repair",
            "osgi.command.function=role",
            "osgi.command.function=sharedconfig",
            "osgi.command.function=snapshot",
            "osgi.command.function=status",
            "osgi.command.function=storage",
            "osgi.command.function=top",
            "osgi.command.function=txn",
            "osgi.command.function=undo",
            "osgi.command.function=user",
            "osgi.command.function=watch"
        })
public final class KvorumCommands {
    /** The prefix of the full names of the commands. */
    static final String SCOPE = "kvorum:";

    /** The session variable with {@link Passwords}. */
    static final String PASSWORDS = ".kvorum.passwords";

    /** The session variable with the width of the terminal, as in Karaf. */
    static final String COLUMNS = "COLUMNS";

    private static final String HELP = "--help";
    private static final String MEMBER = "kvorum.member";

    private final BundleContext context;
    private final LocalMembers targets;
    private final ServiceComponentRuntime components;
    private final Environment environment;
    private final ConfigCommand config;
    private final ConcurrentMap<String, MetricsSource> registries = new ConcurrentHashMap<>();

    /** Asks the user of a session for a password, without an echo. */
    record Passwords(Function<String, Optional<String>> reader) {}

    /** Creates the commands. Gogo finds the service by its properties. */
    @Activate
    public KvorumCommands(
            BundleContext context,
            @Reference(name = "targets") LocalMembers targets,
            @Reference(name = "environment") Environment environment,
            @Reference(name = "admin") ConfigurationAdmin admin,
            @Reference(name = "components") ServiceComponentRuntime components) {
        this.components = components;
        this.context = context;
        this.targets = targets;
        this.environment = environment;
        this.config = new ConfigCommand(targets.settings(), admin);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC, unbind = "removeMetrics")
    void addMetrics(MetricsSource metrics, Map<String, Object> properties) {
        registries.put(String.valueOf(properties.get(KvorumMember.NAME)), metrics);
    }

    void removeMetrics(MetricsSource metrics, Map<String, Object> properties) {
        registries.remove(String.valueOf(properties.get(KvorumMember.NAME)), metrics);
    }

    /** Runs {@code alarm list} and {@code alarm disarm}. */
    @Descriptor("alarm list | disarm")
    public void alarm(CommandSession session, String[] words) {
        member(session, "alarm", words);
    }

    /** Runs {@code auth status}, {@code enable} and {@code disable}. */
    @Descriptor("auth status | enable | disable")
    public void auth(CommandSession session, String[] words) {
        member(session, "auth", words);
    }

    /** Runs {@code check perf} and {@code datascale}. */
    @Descriptor("check perf | datascale [--load s|m|l|xl]: measures performance or memory usage under"
            + " load, for a minute or more")
    public void check(CommandSession session, String[] words) {
        member(session, "check", words);
    }

    /** Runs {@code compaction}. */
    @Descriptor("compact REVISION: compacts the history before a revision")
    public void compact(CommandSession session, String[] words) {
        kvorumctl(session, List.of("compaction"), typed("compact", words));
    }

    /** Runs {@code compaction}. */
    @Descriptor("compaction REVISION: compacts the history before a revision")
    public void compaction(CommandSession session, String[] words) {
        member(session, "compaction", words);
    }

    /** Shows and changes settings. */
    @Descriptor(ConfigCommand.USAGE)
    public void config(CommandSession session, String[] words) {
        own(session, "config", words, given -> config.run(() -> name(session, given), given));
    }

    /** Lists and closes the connections of clients. */
    @Descriptor(ConnectionsCommand.USAGE)
    public void connections(CommandSession session, String[] words) {
        own(
                session,
                "connections",
                words,
                given -> ConnectionsCommand.run(
                        targets.connectionsOf(target(session, given).name()), environment.ticker(), given));
    }

    /** Runs {@code defrag}. */
    @Descriptor("defrag: defragments the database")
    public void defrag(CommandSession session, String[] words) {
        member(session, "defrag", words);
    }

    /** Runs {@code del}. */
    @Descriptor("del KEY [RANGE_END] [--prefix] [--from-key] [--prev-kv]")
    public void del(CommandSession session, String[] words) {
        member(session, "del", words);
    }

    /** Runs {@code diff}. */
    @Descriptor("diff REV1 [REV2] [--prefix KEY] [--brief]: shows how the keys differ between two revisions")
    public void diff(CommandSession session, String[] words) {
        member(session, "diff", words);
    }

    /** Shows the modes of discovery. */
    @Descriptor(DiscoveryCommand.USAGE)
    public void discovery(CommandSession session, String[] words) {
        own(
                session,
                "discovery",
                words,
                given -> DiscoveryCommand.run(context, targets.settingsOf(name(session, given)), given));
    }

    /** Runs {@code doctor}. */
    @Descriptor("doctor [--hashes] [--recover]: diagnoses the cluster and recommends actions")
    public void doctor(CommandSession session, String[] words) {
        member(session, "doctor", words);
    }

    /** Runs {@code repair approve}. */
    @Descriptor("repair approve NAME: lets an empty or blocked member rejoin with a new ID")
    public void repair(CommandSession session, String[] words) {
        member(session, "repair", words);
    }

    /** Runs {@code downgrade validate}, {@code enable} and {@code cancel}. */
    @Descriptor("downgrade validate VERSION | enable VERSION | cancel")
    public void downgrade(CommandSession session, String[] words) {
        member(session, "downgrade", words);
    }

    /** Runs {@code elect}. */
    @Descriptor("elect ELECTION PROPOSAL | elect ELECTION --listen: campaigns in an election, or observes it")
    public void elect(CommandSession session, String[] words) {
        member(session, "elect", words);
    }

    /** Shows the elections of the cluster singletons. */
    @Descriptor("elections [list | transfer NAME]: shows the leaders of the cluster singletons, or moves one")
    public void elections(CommandSession session, String[] words) {
        own(session, "elections", words, given -> ElectionsCommand.run(context, given));
    }

    /** Runs {@code endpoint status}, {@code health} and {@code hashkv}. */
    @Descriptor("endpoint status | health | hashkv [--cluster]")
    public void endpoint(CommandSession session, String[] words) {
        member(session, "endpoint", words);
    }

    /** Runs {@code get}. */
    @Descriptor("get KEY [RANGE_END] [--prefix] [--from-key] [--rev REVISION] [--keys-only]; more: get --help")
    public void get(CommandSession session, String[] words) {
        member(session, "get", words);
    }

    /** Runs {@code history}. */
    @Descriptor("history KEY [--rev REVISION] [--brief]: shows how a key has changed")
    public void history(CommandSession session, String[] words) {
        member(session, "history", words);
    }

    /** Runs {@code lease grant}, {@code revoke}, {@code timetolive}, {@code list}, {@code keep-alive}. */
    @Descriptor("lease grant TTL | revoke ID | timetolive ID [--keys] | list | keep-alive ID [--once]")
    public void lease(CommandSession session, String[] words) {
        member(session, "lease", words);
    }

    /** Runs {@code lock}. */
    @Descriptor("lock LOCK [--ttl SECONDS]: holds a lock until interrupted")
    public void lock(CommandSession session, String[] words) {
        member(session, "lock", words);
    }

    /** Runs {@code member list}, {@code add}, {@code remove}, {@code update}, {@code promote}. */
    @Descriptor(
            "member list | add NAME --peer-urls URLS [--learner] | remove ID | update ID --peer-urls URLS | promote ID")
    public void member(CommandSession session, String[] words) {
        member(session, "member", words);
    }

    /** Runs {@code move-leader}, which has another name here since Gogo's names have no dashes. */
    @Descriptor("movel ID: makes that member the leader; kvorumctl calls it move-leader")
    public void movel(CommandSession session, String[] words) {
        kvorumctl(session, List.of("move-leader"), typed("movel", words));
    }

    /** Shows the engines, discovery modes and plugins. */
    @Descriptor("platform: shows storage engines, discovery modes, plugins and their problems")
    public void platform(CommandSession session, String[] words) {
        own(session, "platform", words, given -> {
            var name = name(session, given);
            var member = Optional.ofNullable(targets.members().get(name));
            return PlatformCommand.run(context, components, targets.settingsOf(name), member);
        });
    }

    /** Runs {@code put}. */
    @Descriptor("put KEY VALUE [--lease ID] [--prev-kv] [--ignore-value] [--ignore-lease]")
    public void put(CommandSession session, String[] words) {
        member(session, "put", words);
    }

    /** Shows the state of Raft. */
    @Descriptor(RaftCommand.USAGE)
    public void raft(CommandSession session, String[] words) {
        own(
                session,
                "raft",
                words,
                given -> RaftCommand.run(target(session, given).member(), given));
    }

    /** Runs the commands for roles. */
    @Descriptor("role add | delete | get | list | grant-permission | revoke-permission; more: role --help")
    public void role(CommandSession session, String[] words) {
        member(session, "role", words);
    }

    /** Shows the shared configurations. */
    @Descriptor("sharedconfig: shows the shared configurations of this framework, and why one is not applied")
    public void sharedconfig(CommandSession session, String[] words) {
        own(session, "sharedconfig", words, given -> PlatformCommand.subscriptions(context));
    }

    /** Runs {@code snapshot save}. */
    @Descriptor("snapshot save FILE: saves a snapshot to a file on the member's host")
    public void snapshot(CommandSession session, String[] words) {
        member(session, "snapshot", words);
    }

    /** Runs {@code endpoint status}. */
    @Descriptor("status: the same as endpoint status")
    public void status(CommandSession session, String[] words) {
        kvorumctl(session, List.of("endpoint", "status"), typed("status", words));
    }

    /** Shows and changes the storage engine. */
    @Descriptor(StorageCommand.USAGE)
    public void storage(CommandSession session, String[] words) {
        own(
                session,
                "storage",
                words,
                given -> StorageCommand.run(target(session, given).member(), given));
    }

    /** Shows the load of a member. */
    @Descriptor(TopCommand.USAGE)
    public void top(CommandSession session, String[] words) {
        if (explained(session, "top", words)) {
            return;
        }
        var given = new Arguments(typed("top", words));
        var target = target(session, given);
        var metrics = registries.get(target.name());
        if (metrics == null) {
            throw new ShellException("no metrics: the bundle org.kvorum.metrics is not active");
        }
        new TopCommand(target.member(), targets.connectionsOf(target.name()), metrics, environment.ticker())
                .run(given, output(session));
    }

    /** Runs {@code txn}. */
    @Descriptor("txn: reads a transaction from standard input; how to write it: txn --help")
    public void txn(CommandSession session, String[] words) {
        member(session, "txn", words);
    }

    /** Runs {@code undo}. */
    @Descriptor("undo --prefix KEY --to TIME | --to-revision REVISION: reverts keys; more: undo --help")
    public void undo(CommandSession session, String[] words) {
        member(session, "undo", words);
    }

    /** Runs the commands for users. */
    @Descriptor("user add | delete | get | list | passwd | grant-role | revoke-role; more: user --help")
    public void user(CommandSession session, String[] words) {
        member(session, "user", words);
    }

    /** Runs {@code watch}. */
    @Descriptor("watch KEY [RANGE_END] [--prefix] [--rev REVISION] [--prev-kv]: prints changes until interrupted")
    public void watch(CommandSession session, String[] words) {
        member(session, "watch", words);
    }

    private void member(CommandSession session, String command, String[] words) {
        kvorumctl(session, List.of(command), typed(command, words));
    }

    private void kvorumctl(CommandSession session, List<String> command, List<String> words) {
        var all = new ArrayList<>(command);
        all.addAll(words);
        var wanted = Arguments.option(all, "--member").or(() -> selectedMember(session));
        var endpoints = Arguments.option(all, "--endpoints").map(urls -> List.of(urls.split(",", -1)));
        // only when a command connects, so that its help needs no member
        Connector connector = flags -> {
            var target = targets.find(wanted);
            return new MemberConnections(
                    targets.settingsOf(target.name()), target.channel(), endpoints.orElse(List.of()));
        };
        var passwords = session.get(PASSWORDS) instanceof Passwords own ? own : new Passwords(_ -> Optional.empty());
        // without a value, put would take all later lines of the session
        var in = command.contains("put") && !isRedirected() ? InputStream.nullInputStream() : input(session);
        var streams = new StandardStreams(in, output(session), errors(session));
        boolean asText = KvorumctlRun.choosesText(all);
        var host = new MemberHost(environment, passwords.reader(), columns(session), reply -> {
            if (!asText) {
                StatementRunner.offer(session, () -> Item.of(reply));
            }
        });
        KvorumctlRun.run(all, new Execution(connector, streams, host, new Stop()));
    }

    /** Returns the arguments as they were typed, also in a shell that has evaluated them, such as that of Karaf. */
    private static List<String> typed(String command, String[] evaluated) {
        var process = Process.Utils.current();
        var typed = process == null
                ? Optional.<List<String>>empty()
                : Script.argumentsOf(command, process.job().command().toString());
        if (typed.isEmpty() && Arrays.asList(evaluated).contains(null)) {
            throw new ShellException(
                    "an argument is null or an undefined variable; for a literal string, use single quotes");
        }
        return typed.orElseGet(() -> List.of(evaluated));
    }

    private static boolean explained(CommandSession session, String command, String[] words) {
        boolean asked =
                Arrays.asList(words).contains(HELP) || Arrays.asList(words).contains("-h");
        if (asked) {
            output(session).println(ShellHelp.of(command));
        }
        return asked;
    }

    private static void own(CommandSession session, String name, String[] words, Function<Arguments, Rows> command) {
        if (explained(session, name, words)) {
            return;
        }
        var given = new Arguments(typed(name, words));
        var rows = command.apply(given);
        given.end();
        if (!given.json()) {
            StatementRunner.offer(session, () -> Optional.of(Item.ofRows(rows.objects())));
        }
        var out = output(session);
        out.print(given.json() ? rows.json() : rows.table(columns(session)));
        out.flush();
    }

    private LocalMembers.Target target(CommandSession session, Arguments words) {
        return targets.find(words.member().or(() -> selectedMember(session)));
    }

    private String name(CommandSession session, Arguments words) {
        return words.member().or(() -> selectedMember(session)).orElseGet(() -> targets.only());
    }

    static Optional<String> selectedMember(CommandSession session) {
        return Optional.ofNullable(session.get(MEMBER)).map(Object::toString);
    }

    /** Returns the width for tables; 0 if the output goes to a pipe or a file. */
    private static int columns(CommandSession session) {
        var process = Process.Utils.current();
        return (process == null || isTerminal(process, 1)) && session.get(COLUMNS) instanceof Number columns
                ? columns.intValue()
                : 0;
    }

    private static boolean isRedirected() {
        var process = Process.Utils.current();
        return process != null && !isTerminal(process, 0);
    }

    /** For Gogo, every stream that a statement inherits from its block is a terminal. */
    private static boolean isTerminal(Process process, int descriptor) {
        var outermost = process.job().parent();
        return process.isTty(descriptor)
                && (outermost == null || outermost.processes().stream().allMatch(outer -> outer.isTty(descriptor)));
    }

    /** Returns the input of the pipe, or the keyboard. */
    private static InputStream input(CommandSession session) {
        return isRedirected() ? Process.Utils.current().in() : session.getKeyboard();
    }

    private static PrintStream output(CommandSession session) {
        var process = Process.Utils.current();
        return process == null || process.out() == null ? session.getConsole() : process.out();
    }

    private static PrintStream errors(CommandSession session) {
        var process = Process.Utils.current();
        return process == null || process.err() == null ? session.getConsole() : process.err();
    }
}
