// SPDX-License-Identifier: Apache-2.0
package org.kvorum.client.rpc;

import java.util.List;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.KeyEvent;
import org.kvorum.api.client.KvorumException;
import org.kvorum.api.client.StatusCode;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.WireReader;

/**
 * A message of a watch ({@code etcdserverpb.WatchResponse}).
 *
 * @param encoded the whole message
 * @param clusterId the cluster that has sent it
 * @param revision the revision of the header
 * @param created whether the watch has begun
 * @param canceled whether the watch has ended
 * @param compactRevision above 0 if it has ended because of a compaction up to this revision
 * @param cancelReason why it has ended; may be empty
 * @param events whole revisions of changes, in order; if a message that is neither {@code created} nor {@code canceled}
 *     has none, all changes up to {@code revision} were reported
 */
public record WatchResponse(
        Bytes encoded,
        long clusterId,
        long revision,
        boolean created,
        boolean canceled,
        long compactRevision,
        String cancelReason,
        List<KeyEvent> events) {
    /** Returns why the watch was canceled. */
    public KvorumException error() {
        var text = cancelReason.replaceFirst("^rpc error: code = \\w+ desc = ", "");
        var code = compactRevision > 0 ? ErrorCode.COMPACTED : ErrorCode.ofText(text);
        return code == ErrorCode.OTHER
                ? new KvorumException(StatusCode.INVALID_ARGUMENT, text)
                : new KvorumException(code.status(), compactRevision > 0 ? code.text() : text);
    }

    static WatchResponse decode(Bytes message) {
        var header = WireReader.findMessageOrEmpty(1, message);
        return new WatchResponse(
                message,
                WireReader.findNumber(1, header),
                WireReader.findNumber(3, header),
                WireReader.findNumber(3, message) != 0,
                WireReader.findNumber(4, message) != 0,
                WireReader.findNumber(5, message),
                WireReader.findText(6, message),
                WireReader.findAll(11, message).stream()
                        .map(WatchResponse::event)
                        .toList());
    }

    private static KeyEvent event(Bytes event) {
        return new KeyEvent(
                WireReader.findNumber(1, event) == 0 ? KeyEvent.Kind.PUT : KeyEvent.Kind.DELETE,
                Messages.entry(WireReader.findMessageOrEmpty(2, event)),
                Messages.optionalEntry(WireReader.findMessage(3, event)));
    }
}
