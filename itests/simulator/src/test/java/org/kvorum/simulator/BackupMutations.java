// SPDX-License-Identifier: Apache-2.0
package org.kvorum.simulator;

import static org.kvorum.simulator.Interception.wrap;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kvorum.api.assembly.PartSource;
import org.kvorum.api.backup.BackupFactory;
import org.kvorum.api.env.Environment;
import org.kvorum.api.extension.MemberExtension;
import org.kvorum.api.extension.SupervisedMember;
import org.kvorum.concurrent.Ticker;
import org.kvorum.server.start.PartList;
import org.kvorum.spi.backup.BackupTarget;
import org.kvorum.spi.backup.ObjectStore;
import org.kvorum.spi.backup.StoredObject;

/** Mistakes of the backup's writer, made at its ports. */
final class BackupMutations {
    private BackupMutations() {}

    /** Replaces the call that opens the backup of a member. */
    static BackupFactory opening(BackupFactory backups, Interception.Instead instead) {
        return wrap(
                BackupFactory.class,
                backups,
                (method, arguments, call) ->
                        method.equals("open") ? instead.happens(method, arguments, call) : call.with(arguments));
    }

    /** The writer takes a target without its own objects for an empty one. */
    static BackupFactory blindToOtherClusters(BackupFactory backups) {
        return stores(backups, () -> {
            var own = new HashSet<String>();
            return (method, arguments, call) -> {
                var first = arguments.length == 0 ? "" : String.valueOf(arguments[0]);
                if (method.equals("put")) {
                    own.add(first);
                }
                var result = call.with(arguments);
                if (method.equals("list") && first.equals("timelines")) {
                    return listed(result)
                            .filter(each -> own.contains("timelines/" + each.name()))
                            .toList();
                }
                return method.equals("directories") ? List.of() : result;
            };
        });
    }

    /** The writer does not see the chunks of a timeline grow unless it has written to that timeline. */
    static BackupFactory blindToOtherWriters(BackupFactory backups) {
        return stores(backups, () -> {
            var own = new HashSet<String>();
            var first = new HashMap<String, List<StoredObject>>();
            return (method, arguments, call) -> {
                var name = arguments.length == 0 ? "" : String.valueOf(arguments[0]);
                var timeline = name.replaceAll("^timelines/|[/_].*", "");
                if (method.equals("put")) {
                    own.add(timeline);
                }
                var result = call.with(arguments);
                return method.equals("list") && name.endsWith("/log") && !own.contains(timeline)
                        ? first.computeIfAbsent(name, any -> listed(result).toList())
                        : result;
            };
        });
    }

    private static Stream<StoredObject> listed(@Nullable Object result) {
        return ((List<?>) Objects.requireNonNull(result)).stream().map(StoredObject.class::cast);
    }

    /** The writer cannot notice a step of the wall clock, because its monotonic clock steps too. */
    static BackupFactory believesEveryClockStep(BackupFactory backups) {
        return parts(backups, part -> {
            if (!(part instanceof Environment environment)) {
                return part;
            }
            Ticker ticker = () -> environment.clock().millis() * 1_000_000;
            return wrap(
                    Environment.class,
                    environment,
                    (method, arguments, call) -> method.equals("ticker") ? ticker : call.with(arguments));
        });
    }

    /** Replaces the calls of the backup to its member. */
    static BackupFactory source(BackupFactory backups, Interception.Instead instead) {
        return opening(
                backups,
                (name, given, open) -> wrap(
                        MemberExtension.class,
                        (MemberExtension) Objects.requireNonNull(open.with(given)),
                        (method, arguments, call) ->
                                method.equals("start") && arguments[0] instanceof SupervisedMember source
                                        ? call.with(wrap(SupervisedMember.class, source, instead))
                                        : call.with(arguments)));
    }

    /** Replaces the calls to the target; {@code instead} is asked once for each start of a member. */
    static BackupFactory stores(BackupFactory backups, Supplier<Interception.Instead> instead) {
        return parts(backups, part -> {
            if (!(part instanceof BackupTarget target)) {
                return part;
            }
            var calls = instead.get();
            return wrap(BackupTarget.class, target, (method, arguments, call) -> {
                var result = call.with(arguments);
                return result instanceof ObjectStore store ? wrap(ObjectStore.class, store, calls) : result;
            });
        });
    }

    static BackupFactory parts(BackupFactory backups, UnaryOperator<Object> change) {
        return opening(backups, (method, arguments, call) -> {
            if (method.equals("open") && arguments[1] instanceof PartSource source) {
                arguments[1] = new PartList(
                        source.parts(Object.class).stream().map(change).toList());
            }
            return call.with(arguments);
        });
    }
}
