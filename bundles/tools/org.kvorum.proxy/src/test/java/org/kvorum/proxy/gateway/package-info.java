// SPDX-License-Identifier: Apache-2.0
@NullMarked
package org.kvorum.proxy.gateway;

import org.jspecify.annotations.NullMarked;
