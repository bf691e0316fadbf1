// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client.status;

import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/** The current problems of one cluster service. */
@ProviderType
public interface ProblemSource {
    /** The service property that names the cluster service, such as {@code election/jobs}. */
    String NAME = "kvorum.problems";

    /** Returns messages for an operator. Never blocks. */
    List<String> problems();
}
