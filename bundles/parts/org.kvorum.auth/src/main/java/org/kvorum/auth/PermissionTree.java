// SPDX-License-Identifier: Apache-2.0
package org.kvorum.auth;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.KeyRange;

/**
 * Decides on an inverted range, whose end is below its key, as etcd does. Such a range has no keys, but the verdict
 * decides on the other writes of its transaction, so all members of a mixed cluster need the same one.
 *
 * <p>etcd inserts the permissions into a red-black tree, and searches it for one that contains the key. For an inverted
 * range, the search gives up at the first permission on its way that lies between the end and the key. So the verdict
 * depends on the shape of the tree, which is that of Cormen et al., <i>Introduction to Algorithms</i>, chapter 13.
 */
final class PermissionTree {
    /** etcd 3.7 orders permissions with the same first key by their ends; earlier versions keep their order. */
    static final Comparator<KeyInterval> ETCD_3_6 = Comparator.comparing(KeyInterval::begin);

    static final Comparator<KeyInterval> ETCD_3_7 =
            ETCD_3_6.thenComparing(KeyInterval::end, Comparator.nullsLast(Comparator.naturalOrder()));

    private static final int LEFT = 0;
    private static final int RIGHT = 1;

    /** The root is its left child. */
    private final Node top = new Node(new KeyInterval(Bytes.EMPTY, null));

    private static final class Node {
        final KeyInterval keys;
        final @Nullable Node[] children = new Node[2];
        Node parent = this;
        boolean red;

        /** The interval of this subtree that ends last. */
        KeyInterval last;

        Node(KeyInterval keys) {
            this.keys = keys;
            this.last = keys;
        }

        int side() {
            return parent.children[LEFT] == this ? LEFT : RIGHT;
        }

        void adopt(int side, @Nullable Node child) {
            children[side] = child;
            if (child != null) {
                child.parent = this;
            }
        }

        /** Rotates this node into the place of its parent. */
        void lift() {
            var former = parent;
            int side = side();
            former.parent.adopt(former.side(), this);
            former.adopt(side, children[1 - side]);
            adopt(1 - side, former);
        }

        KeyInterval findLast() {
            for (var child : children) {
                var other = child == null ? last : child.findLast();
                last = last.reaches(other.end()) ? last : other;
            }
            return last;
        }
    }

    /** Inserts the permissions in this order: by role, and within a role as it stores them. */
    PermissionTree(List<KeyInterval> granted, Comparator<KeyInterval> order) {
        for (var keys : granted) {
            var parent = top;
            int side = LEFT;
            for (var next = top.children[LEFT]; next != null; next = parent.children[side]) {
                parent = next;
                side = order.compare(keys, parent.keys) < 0 ? LEFT : RIGHT;
            }
            var added = new Node(keys);
            added.red = true;
            parent.adopt(side, added);
            balance(added);
        }
        top.findLast();
    }

    private void balance(Node added) {
        for (var node = added; node.parent.red; ) {
            var parent = node.parent;
            var grandparent = parent.parent;
            var uncle = grandparent.children[1 - parent.side()];
            grandparent.red = true;
            if (uncle != null && uncle.red) {
                uncle.red = false;
                parent.red = false;
                node = grandparent;
            } else {
                var middle = node.side() == parent.side() ? parent : node;
                while (middle.parent != grandparent) {
                    middle.lift();
                }
                middle.lift();
                middle.red = false;
                break;
            }
        }
        Objects.requireNonNull(top.children[LEFT]).red = false;
    }

    /** Returns whether etcd permits the range, which must contain no key. */
    boolean permits(KeyRange empty) {
        return finds(top.children[LEFT], empty);
    }

    private static boolean finds(@Nullable Node node, KeyRange empty) {
        if (node == null) {
            return false;
        }
        if (empty.key().compareTo(node.keys.begin()) < 0) {
            return finds(node.children[LEFT], empty);
        }
        return node.keys.endsAfter(empty.key())
                || (node.keys.begin().compareTo(empty.rangeEnd()) < 0
                        && node.last.endsAfter(empty.key())
                        && (finds(node.children[LEFT], empty) || finds(node.children[RIGHT], empty)));
    }
}
