// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.transport;

/** The reasons why a message did not reach a peer. */
public enum SendFailure {
    /** The transport does not know a member with this id. */
    UNKNOWN_PEER,
    /** The queue of the stream is full, in messages or in bytes: the peer reads too slowly. */
    STREAM_FULL,
    /** No stream is open, and the queue of the requests that replace it is full. */
    PIPELINE_FULL,
    /** The connection closed while messages were on the way. */
    CONNECTION_LOST,
    /** The peer rejected the connection or did not respond in time. */
    NOT_REACHED,
    /** The peer rejected the message. */
    REFUSED
}
