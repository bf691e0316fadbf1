// SPDX-License-Identifier: Apache-2.0
@NullMarked
package org.kvorum.model;

import org.jspecify.annotations.NullMarked;
