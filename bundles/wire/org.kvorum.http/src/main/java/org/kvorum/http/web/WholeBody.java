// SPDX-License-Identifier: Apache-2.0
package org.kvorum.http.web;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Consumer;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.bytes.Bytes;

/** Collects a body up to a limit and passes it on in one piece, or rejects it with a reason. */
final class WholeBody implements HttpBody {
    private final int bytesMax;
    private final Consumer<Bytes> whenComplete;
    private final Consumer<String> whenRefused;
    private ByteArrayOutputStream gathered = new ByteArrayOutputStream();
    private String refusal = "";

    WholeBody(int bytesMax, Consumer<Bytes> whenComplete, Consumer<String> whenRefused) {
        this.bytesMax = bytesMax;
        this.whenComplete = whenComplete;
        this.whenRefused = whenRefused;
    }

    @Override
    public void part(Bytes bytes) {
        if (!refusal.isEmpty()) {
            return;
        }
        if (bytes.length() > bytesMax - gathered.size()) {
            refuse("request body is larger than " + bytesMax + " bytes");
            return;
        }
        try {
            bytes.writeTo(gathered);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void refuse(String reason) {
        refusal = reason;
        gathered = new ByteArrayOutputStream(0);
    }

    @Override
    public boolean survivesHalfClose() {
        return true;
    }

    @Override
    public int bytes() {
        return gathered.size();
    }

    @Override
    public void refuse(RpcException reason) {
        refuse(reason.text());
    }

    @Override
    public void end() {
        if (!refusal.isEmpty()) {
            whenRefused.accept(refusal);
        } else {
            var whole = Bytes.wrap(gathered.toByteArray());
            gathered = new ByteArrayOutputStream(0);
            whenComplete.accept(whole);
        }
    }
}
