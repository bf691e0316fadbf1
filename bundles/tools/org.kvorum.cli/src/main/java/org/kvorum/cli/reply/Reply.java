// SPDX-License-Identifier: Apache-2.0
package org.kvorum.cli.reply;

import com.google.protobuf.Message;
import org.kvorum.cli.text.Table;
import org.osgi.annotation.versioning.ConsumerType;

/** The output of a command in each format. Not every reply supports all of them. */
@ConsumerType
public interface Reply {
    /** Prints the simple format. The default is the rows of the table. */
    default void simple(SimplePrinter simple) {
        table().lines().forEach(simple::line);
    }

    /** Prints one field on each line. */
    default void fields(Fields fields) {
        throw OutputFormat.unsupported(OutputFormat.FIELDS);
    }

    /** Returns the table. */
    default Table table() {
        throw OutputFormat.unsupported(OutputFormat.TABLE);
    }

    /**
     * Returns an object for {@link org.kvorum.cli.text.GoJson}.
     *
     * @param hex whether to print IDs in hexadecimal, where etcdctl supports that
     */
    default Object json(boolean hex) {
        return protobuf();
    }

    /** Returns the message. */
    default Message protobuf() {
        throw OutputFormat.unsupported(OutputFormat.PROTOBUF);
    }
}
