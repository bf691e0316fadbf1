// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

import org.osgi.annotation.versioning.ProviderType;

/** The result of an {@link Op}. */
@ProviderType
public sealed interface OpResult permits GetResult, PutResult, DeleteResult, TxnResult {
    /** Returns the store's revision after the operation; a write creates this revision. */
    long revision();
}
