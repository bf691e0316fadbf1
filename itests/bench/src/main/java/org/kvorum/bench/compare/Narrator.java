// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.compare;

import org.kvorum.bench.load.Progress;
import org.kvorum.bench.load.Result;

/** Receives the progress of an experiment, to show it to the user. */
public interface Narrator extends Progress {

    /** Called when it is this server's turn; rounds are counted from 0. */
    void turn(ServerKind server, int round, int rounds);

    void finished(String what, Result result);

    void note(String text);

    /** Reports a problem that belongs into the report; the experiment continues. */
    void complain(String text);
}
