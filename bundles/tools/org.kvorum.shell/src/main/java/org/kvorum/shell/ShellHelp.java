// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Function;
import org.jspecify.annotations.Nullable;
import org.kvorum.text.Suggestions;

/** The help of the shell: the commands by topic, with one line for each. */
final class ShellHelp {
    /** An empty line ends a topic. The line of a command begins with two spaces and its name. */
    private static final String TOPICS = """
            Keys
              put KEY VALUE                     Write a key
              get KEY [--prefix]                Read a key, or several
              del KEY [--prefix]                Delete a key, or several
              txn                               Run a conditional transaction
              watch KEY [--prefix]              Print changes until interrupted
              history KEY                       Show how a key has changed
              diff REV1 [REV2] [--prefix KEY]   Show how the keys differ between two revisions
              undo --prefix KEY --to TIME       Revert keys to an earlier point in time
              lease grant|revoke|list|...       Manage leases
              lock LOCK                         Hold a lock until interrupted
              elect ELECTION PROPOSAL           Campaign in a leader election

            Cluster
              doctor [--hashes] [--recover]     Diagnose the cluster and recommend actions
              repair approve NAME               Let an empty or blocked member rejoin
              status [--cluster]                Show leader, revision and size
              member list|add|remove|...        Show and change the members
              endpoint health|status|hashkv     Check this member, or all with --cluster
              move-leader ID                    Make the given member the leader (also: movel)
              raft state|progress|log           Show the Raft state, follower progress, or log
              top [-d SECONDS] [-n TIMES]       Show the load by method, user and prefix
              connections [close ID]            List the connections of clients, or close some
              downgrade validate|enable|cancel  Downgrade the cluster to an older version

            Data
              snapshot save FILE                Save a snapshot on the member's host
              compact REVISION                  Compact the history before a revision (also: compaction)
              defrag                            Defragment the database
              alarm list|disarm                 Show and clear alarms
              check perf|datascale              Measure performance or memory usage under load

            Access
              user add|list|grant-role|...      Manage users
              role add|list|get|...             Manage roles and their permissions
              auth status|enable|disable        Control whether clients must authenticate

            Extensions
              platform                          Show storage engines, discovery modes, plugins and problems
              storage status|list|switch        Show the storage engine, or move the data to another one
              discovery list                    Show the discovery modes
              config list|get|set|reset|...     Show and change settings
              elections [transfer NAME]         Show or move the cluster singletons
              sharedconfig                      Show the shared configurations

            Bundles
              lb [-s] [WORD]                    List the bundles; -s shows their symbolic names
              headers BUNDLE                    Show the manifest; BUNDLE is an ID or a symbolic name
              inspect cap|req NAMESPACE BUNDLE  Show a bundle's capabilities or requirements, such as service
              install JAR                       Add a bundle, until the process exits
              start BUNDLE                      Start a bundle
              stop BUNDLE                       Stop a bundle
              update BUNDLE [JAR]               Load a bundle again, or from another jar
              uninstall BUNDLE                  Remove a bundle, until the process exits
              refresh [BUNDLE]                  Restart the bundles that use an updated one
              resolve [BUNDLE]                  Wire bundles without starting them
              scr:list                          List the components
              scr:info NAME                     Show a component, and the services that it waits for

            Shell
              help [COMMAND|TOPIC]              Show help for a command or a topic
              grep [-i] [-v] [-n] [-q] REGEX    Filter a pipe; -i ignores case, -v inverts, -q only tests
              cat FILE                          Print a file on the member's host
              echo WORD...                      Print the arguments
              tac [-l]                          Return a pipe as a string, or as a list of lines
              source FILE [ARGUMENT...]         Run a script file on the member's host
              each LIST { ... }                 Run a block for each element, which is $it
              if { ... } { ... } [{ ... }]      Run the second block if the first is true, or else the third
              while { ... } { ... }             Repeat the second block while the first is true (also: until)
              not { ... }                       Negate a condition
              try { ... } [{ ... }]             Run the second block if the first fails
              throw MESSAGE                     Fail
              set                               Show the variables; NAME = VALUE sets one
              exit                              End the session; with --shell, this stops the member
            """;

    private static final String RULES = """

            Arguments are taken literally; quote those that contain spaces. Put spaces around | > < and ;
            $NAME inserts a variable, and (COMMAND ARGUMENT...) a result. Files are on the member's host.
            --json prints JSON. --member NAME chooses among several members of this process.""";

    /** The parts of Kvorum's commands that kvorumctl does not have. */
    private static final String DETAILS = """
              config list [WORD]                Show the settings whose names contain the word
              config get FLAG                   Show one setting
              config set FLAG VALUE             Change a setting at runtime; persists across restarts
              config reset FLAG                 Reset a setting to its startup value
              config describe [WORD]            Describe flags, and show which can change at runtime
              config members                    List the members of this process
              connections [list]                List client connections, with user, load and watches
              connections close ID...           Close connections gracefully; their clients can reconnect
              connections ... --user NAME       Choose the connections of a user or a certificate
              connections ... --host HOST       Choose the connections from an IP address
              raft state                        Show role, term, commit index and voters
              raft progress                     On the leader: show the log position of each member
              raft log [--from I] [--count N]   Show entries with type and size, without keys and values
              storage status                    Show the engine, its sizes, and the progress of a switch
              storage list                      List the engines
              storage switch ENGINE             Move the data to another engine while clients are served
            """;

    /** The commands of Felix that are not listed above are for developers. */
    private static final List<String> SCOPES = List.of("cm", "felix", "gogo", "osgi", "scr");

    private ShellHelp() {}

    /** Returns the full name that a word has if it is a command of Kvorum. */
    static String scoped(String word) {
        var name = word.startsWith(KvorumCommands.SCOPE) ? word.substring(KvorumCommands.SCOPE.length()) : word;
        return KvorumCommands.SCOPE + (name.equals("move-leader") ? "movel" : name);
    }

    /** Runs {@code help}. */
    static @Nullable Object run(CommandSession session, List<Object> arguments) throws Exception {
        if (arguments.isEmpty()) {
            var others = ofPlugins(session);
            return TOPICS
                    + (others.isEmpty() ? "" : "\nFrom other bundles\n  " + String.join("\n  ", others) + "\n")
                    + RULES;
        }
        var word = String.valueOf(arguments.get(0));
        for (var topic : TOPICS.split("\n\n", -1)) {
            if (topic.toLowerCase(Locale.ROOT).startsWith(word.toLowerCase(Locale.ROOT) + "\n")) {
                return topic;
            }
        }
        if (session.get(scoped(word)) instanceof Function command) {
            var words = new ArrayList<>(arguments.subList(1, arguments.size()));
            words.add("--help");
            return command.execute(session, words);
        }
        if (!of(word).isEmpty()) {
            return of(word);
        }
        if (session.get(word.contains(":") ? word : "*:" + word) instanceof Function
                && session.get("felix:help") instanceof Function felix) {
            return felix.execute(session, List.of(word));
        }
        throw new ShellException(unknown(word));
    }

    /** Returns the full names of the commands of other bundles. */
    static SortedSet<String> ofPlugins(CommandSession session) {
        var known = names();
        var others = new TreeSet<String>();
        for (var command : (Collection<?>) session.get(".commands")) {
            var parts = command.toString().split(":", 2);
            if (!SCOPES.contains(parts[0]) && !(command.equals(scoped(parts[1])) && known.contains(parts[1]))) {
                others.add(command.toString());
            }
        }
        return others;
    }

    /** Returns the lines about a command; empty if there are none. */
    static String of(String command) {
        var details = linesOf(command, DETAILS);
        return details.isEmpty() ? linesOf(command, TOPICS) : details;
    }

    private static String linesOf(String command, String text) {
        return text.lines()
                .filter(line -> namesIn(line).anyMatch(command::equals))
                .collect(Collectors.joining("\n"));
    }

    /** Returns the names of all commands in the help, sorted. */
    static List<String> names() {
        return TOPICS.lines().flatMap(ShellHelp::namesIn).sorted().toList();
    }

    private static Stream<String> namesIn(String line) {
        if (!line.startsWith(" ")) {
            return Stream.of();
        }
        var others = line.split("\\(also: ", 2);
        return Stream.concat(
                Stream.of(line.strip().split(" ", 2)[0]),
                others.length == 1 ? Stream.of() : Stream.of(others[1].split("[, )]+")));
    }

    /** Returns the error for a word that is not a command. */
    static String unknown(String word) {
        return "unknown command \"" + word + "\"" + Suggestions.of(word, names(), "")
                + "\nRun 'help' for all commands.";
    }

    /** Returns the error for wrong arguments. */
    static String misused(String command) {
        var usage = of(command);
        return "wrong arguments for " + command
                + (usage.isEmpty() ? "; 'help " + command + "' explains it" : ". Usage:\n" + usage)
                + (usage.contains("BUNDLE") ? "\n'lb -s' lists the IDs and names of the bundles." : "");
    }
}
