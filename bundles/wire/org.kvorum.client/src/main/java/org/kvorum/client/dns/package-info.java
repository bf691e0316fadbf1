// SPDX-License-Identifier: Apache-2.0
/** DNS queries for SRV records and addresses, for clients and for discovery modes. */
@Export
@Version("1.1.0")
@NullMarked
package org.kvorum.client.dns;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
