// SPDX-License-Identifier: Apache-2.0
package org.kvorum.shell;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Message;
import java.io.Serial;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.kvorum.cli.CommandFailure;
import org.kvorum.cli.reply.AlarmReply;
import org.kvorum.cli.reply.GetReply;
import org.kvorum.cli.reply.HashKvReply;
import org.kvorum.cli.reply.HealthReply;
import org.kvorum.cli.reply.LeaseGrantReply;
import org.kvorum.cli.reply.LeasesReply;
import org.kvorum.cli.reply.MemberListReply;
import org.kvorum.cli.reply.Reply;
import org.kvorum.cli.reply.StatusReply;
import org.kvorum.cli.reply.TimeToLiveReply;
import org.kvorum.cli.text.Hex;
import org.kvorum.cli.text.Utf8;

/**
 * A result for scripts, such as a key or a member. {@code $item name} returns a field. IDs are hexadecimal strings, and
 * bytes are text, as the commands take them.
 */
public final class Item {
    private static final Set<String> IDS = Set.of("id", "lease", "leader", "memberid", "clusterid");
    private static final int FIELD_BYTES = 96;

    private final Map<String, Object> fields = new LinkedHashMap<>();

    private Item(Map<String, ?> fields) {
        fields.forEach(this::put);
    }

    /** A list of results. Gogo can call its methods, unlike those of the JDK's immutable lists. */
    public static final class Items extends ArrayList<Object> {
        @Serial
        private static final long serialVersionUID = 1;

        private Items(Collection<?> values) {
            values.forEach(value -> add(convert(value)));
        }
    }

    /** Returns the rows of a table. */
    static Items ofRows(List<Map<String, Object>> rows) {
        return new Items(rows.stream().map(Item::new).toList());
    }

    /** Returns the object for a reply; empty if it has only text. */
    static Optional<?> of(Reply reply) {
        try {
            return Optional.of(convert(
                    switch (reply) {
                        case GetReply get -> get.protobuf().getKvsList();
                        case MemberListReply members -> members.protobuf().getMembersList();
                        case AlarmReply alarms -> alarms.protobuf().getAlarmsList();
                        case LeasesReply leases -> leases.response().getLeasesList();
                        case TimeToLiveReply lease -> lease.response();
                        case LeaseGrantReply lease -> new Item(Map.of("id", lease.id(), "ttl", lease.ttl()));
                        case StatusReply status -> ofEndpoints(status.all());
                        case HashKvReply hashes -> ofEndpoints(hashes.all());
                        case HealthReply health ->
                            health.all().stream()
                                    .map(each -> new Item(Map.of("endpoint", each.endpoint(), "health", each.health())))
                                    .toList();
                        default -> reply.protobuf();
                    }));
        } catch (CommandFailure unsupported) {
            return Optional.empty();
        }
    }

    private static List<Item> ofEndpoints(List<? extends Map.Entry<String, ? extends Message>> responses) {
        var items = new ArrayList<Item>();
        for (var response : responses) {
            items.add(ofMessage(response.getValue()));
            items.getLast().put("endpoint", response.getKey());
        }
        return items;
    }

    private static Item ofMessage(Message message) {
        var item = new Item(Map.of());
        for (var field : message.getDescriptorForType().getFields()) {
            // The default of a message may contain itself.
            if (field.getRealContainingOneof() == null || message.hasField(field)) {
                item.put(field.getName(), message.getField(field));
            }
        }
        return item;
    }

    private void put(String name, Object value) {
        fields.put(name, value instanceof Long id && IDS.contains(plain(name)) ? Hex.id(id) : convert(value));
    }

    private static Object convert(Object value) {
        return switch (value) {
            case Message message -> ofMessage(message);
            case Collection<?> list -> new Items(list);
            case ByteString bytes -> Utf8.text(bytes);
            case EnumValueDescriptor constant -> constant.getName();
            default -> value;
        };
    }

    /** Estimates the heap of a result, and of its printed form, which Gogo keeps in a growing buffer. */
    static long bytesOf(Object value) {
        return switch (value) {
            case Item item -> bytesOf(item.fields.values());
            case Collection<?> all -> all.stream().mapToLong(Item::bytesOf).sum();
            case String text -> FIELD_BYTES + 4L * text.length();
            default -> FIELD_BYTES;
        };
    }

    /** Returns a field, whose name may have any case and underscores. Gogo calls this method for every name. */
    public Object _main(String name) {
        return fields.entrySet().stream()
                .filter(field -> plain(field.getKey()).equals(plain(name)))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElseThrow(() -> new ShellException(
                        "no field \"" + name + "\"; the fields are " + String.join(", ", fields.keySet())));
    }

    private static String plain(String name) {
        return name.replace("_", "").toLowerCase(Locale.ROOT);
    }

    @Override
    public String toString() {
        return fields.toString();
    }
}
