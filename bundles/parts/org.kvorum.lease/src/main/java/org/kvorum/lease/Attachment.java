// SPDX-License-Identifier: Apache-2.0
package org.kvorum.lease;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;

/**
 * A key that is attached to a lease, as a node of the lease's AVL tree. This costs the same for each key, while a
 * {@link java.util.TreeSet} for each lease would waste memory on leases with few keys.
 */
final class Attachment {
    final Bytes key;
    final Lease lease;

    private @Nullable Attachment left;
    private @Nullable Attachment right;
    private int height = 1;

    Attachment(Bytes key, Lease lease) {
        this.key = key;
        this.lease = lease;
    }

    /** Adds this node to a tree that does not have its key. Returns the new root. */
    Attachment addTo(@Nullable Attachment root) {
        if (root == null) {
            return this;
        }
        return key.compareTo(root.key) < 0
                ? root.balance(addTo(root.left), root.right)
                : root.balance(root.left, addTo(root.right));
    }

    /** Removes this node from its tree. Returns the new root. */
    @Nullable
    Attachment removeFrom(@Nullable Attachment tree) {
        var root = Objects.requireNonNull(tree);
        if (root != this) {
            return key.compareTo(root.key) < 0
                    ? root.balance(removeFrom(root.left), root.right)
                    : root.balance(root.left, removeFrom(root.right));
        }
        var successor = ceiling(right, key);
        return successor == null ? left : successor.balance(left, successor.removeFrom(right));
    }

    /** Returns the first node whose key is not less than {@code from}. */
    static @Nullable Attachment ceiling(@Nullable Attachment root, Bytes from) {
        if (root == null) {
            return null;
        }
        return root.key.compareTo(from) < 0
                ? ceiling(root.right, from)
                : Objects.requireNonNullElse(ceiling(root.left, from), root);
    }

    /** Appends the keys of a tree in order. */
    static void collect(@Nullable Attachment root, List<Bytes> keys) {
        if (root != null) {
            collect(root.left, keys);
            keys.add(root.key);
            collect(root.right, keys);
        }
    }

    /** Returns a balanced tree of this node and two subtrees, whose heights differ by two at most. */
    private Attachment balance(@Nullable Attachment low, @Nullable Attachment high) {
        if (low != null && low.height > height(high) + 1) {
            var inner = low.right;
            return inner != null && inner.height > height(low.left)
                    ? inner.link(low.link(low.left, inner.left), link(inner.right, high))
                    : low.link(low.left, link(inner, high));
        }
        if (high != null && high.height > height(low) + 1) {
            var inner = high.left;
            return inner != null && inner.height > height(high.right)
                    ? inner.link(link(low, inner.left), high.link(inner.right, high.right))
                    : high.link(link(low, inner), high.right);
        }
        return link(low, high);
    }

    private Attachment link(@Nullable Attachment low, @Nullable Attachment high) {
        assert Math.abs(height(low) - height(high)) <= 1;
        left = low;
        right = high;
        height = 1 + Math.max(height(low), height(high));
        return this;
    }

    private static int height(@Nullable Attachment root) {
        return root == null ? 0 : root.height;
    }
}
