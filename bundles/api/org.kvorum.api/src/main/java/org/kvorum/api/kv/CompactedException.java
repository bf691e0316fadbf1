// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.kv;

import java.io.Serial;
import org.kvorum.api.client.ErrorCode;
import org.kvorum.api.client.rpc.RpcException;

/** The requested revisions have been compacted. */
public final class CompactedException extends RuntimeException implements RpcException.Source {
    @Serial
    private static final long serialVersionUID = 1;

    private final long compactRevision;

    /** Creates the exception. */
    public CompactedException(long compactRevision) {
        super("revisions below " + compactRevision + " have been compacted", null, false, false);
        this.compactRevision = compactRevision;
    }

    /** Returns the compact revision. */
    public long compactRevision() {
        return compactRevision;
    }

    @Override
    public RpcException toRpcException() {
        return RpcException.of(ErrorCode.COMPACTED);
    }
}
