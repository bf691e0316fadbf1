// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.kv;

import org.osgi.annotation.versioning.ProviderType;

/** The result of one operation of a transaction. */
@ProviderType
public sealed interface TxnOpResult permits RangeResult.Rows, WriteResult.Put, WriteResult.Deleted, WriteResult.Txn {}
