// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.member;

/**
 * The progress of a step that is retried until it succeeds, such as a snapshot transfer.
 *
 * @param receivedBytes of the snapshot that is arriving; 0 if none is
 * @param totalBytes the size of that snapshot; 0 if it is unknown
 * @param error why the step fails; it stays while the step is retried. Empty if it does not fail
 */
public record StepProgress(long receivedBytes, long totalBytes, String error) {
    /** Nothing is arriving, and nothing fails. */
    public static final StepProgress NONE = new StepProgress(0, 0, "");

    /** Returns this progress with an error, unless it has one already. */
    public StepProgress orError(String other) {
        return error.isEmpty() ? new StepProgress(receivedBytes, totalBytes, other) : this;
    }
}
