// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.wire;

import java.util.List;

/** A parser under test. It must refuse a bad input with its documented error; any other exception is a finding. */
public interface FuzzTarget {
    /** Gives the input to the parser, on the current thread, and checks the result. Keeps no state between inputs. */
    void run(byte[] input) throws Exception;

    /** Returns how many bytes {@link #run} may allocate: a fixed number, and a number for each byte of the input. */
    long allowedBytes(byte[] input);

    /** Returns valid inputs, from which the search starts. */
    List<byte[]> seeds() throws Exception;
}
