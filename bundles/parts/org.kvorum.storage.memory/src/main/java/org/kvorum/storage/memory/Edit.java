// SPDX-License-Identifier: Apache-2.0
package org.kvorum.storage.memory;

import org.jspecify.annotations.Nullable;
import org.kvorum.bytes.Bytes;
import org.kvorum.bytes.wire.HeapArrays;

/**
 * The changes of one batch. It changes its own nodes in place and copies all others first, so that earlier roots stay
 * unchanged.
 */
final class Edit {
    /** Nodes with fewer records than this are merged with a neighbour if the result has enough free space. */
    private static final int SPARSE = Node.CAPACITY / 4;

    private static final int JOINED = Node.CAPACITY * 3 / 4;

    /** The heap size of a record in addition to its bytes: two array headers and two references. */
    private static final int RECORD_OVERHEAD = 48;

    private long bytesAdded;

    /** The right half of a node that the last insertion has split. */
    private @Nullable Node split;

    /** Returns how many bytes the trees have grown. */
    long bytesAdded() {
        return bytesAdded;
    }

    /** Returns the new root of the tree with the record. */
    Node put(@Nullable Node root, byte[] key, byte[] value) {
        if (root == null) {
            root = new Node(this, true);
        }
        var changed = insert(root, Bytes.wrap(key), key, value);
        var right = split;
        if (right == null) {
            return changed;
        }
        split = null;
        var top = new Node(this, false);
        top.insert(0, changed.keys[0], changed);
        top.insert(1, right.keys[0], right);
        return top;
    }

    /** Returns the new root of the tree without the record; {@code null} if the tree is empty. */
    @Nullable
    Node delete(@Nullable Node root, Bytes key) {
        if (root == null || root.get(key) == null) {
            return root;
        }
        var changed = remove(root, key);
        while (!changed.leaf && changed.size == 1) {
            changed = changed.child(0);
        }
        return changed.size == 0 ? null : changed;
    }

    private Node insert(Node node, Bytes search, byte[] key, byte[] value) {
        var mine = own(node);
        if (mine.leaf) {
            int index = mine.find(search);
            if (index >= 0) {
                bytesAdded += HeapArrays.bytes(value.length) - HeapArrays.bytes(mine.value(index).length);
                mine.slots[index] = value;
            } else {
                bytesAdded += HeapArrays.bytes(key.length) + HeapArrays.bytes(value.length) + RECORD_OVERHEAD;
                insertSlot(mine, -1 - index, key, value);
            }
            return mine;
        }
        int index = mine.childIndex(search);
        mine.slots[index] = insert(mine.child(index), search, key, value);
        var right = split;
        if (right != null) {
            split = null;
            insertSlot(mine, index + 1, right.keys[0], right);
        }
        return mine;
    }

    private void insertSlot(Node node, int index, byte[] key, Object slot) {
        if (node.size < Node.CAPACITY) {
            node.insert(index, key, slot);
            return;
        }
        // ascending keys fill the nodes completely
        int middle = index == Node.CAPACITY ? Node.CAPACITY : Node.CAPACITY / 2;
        var right = new Node(this, node.leaf);
        right.append(node, middle, Node.CAPACITY);
        node.truncate(middle);
        if (index < middle || (index == middle && middle < Node.CAPACITY)) {
            node.insert(index, key, slot);
        } else {
            right.insert(index - middle, key, slot);
        }
        split = right;
    }

    private Node remove(Node node, Bytes key) {
        var mine = own(node);
        if (mine.leaf) {
            int index = mine.find(key);
            bytesAdded -= HeapArrays.bytes(mine.keys[index].length)
                    + HeapArrays.bytes(mine.value(index).length)
                    + RECORD_OVERHEAD;
            mine.remove(index);
            return mine;
        }
        int index = mine.childIndex(key);
        var child = remove(mine.child(index), key);
        mine.slots[index] = child;
        if (child.size == 0) {
            mine.remove(index);
        } else if (child.size < SPARSE) {
            joinWithNeighbour(mine, index);
        }
        return mine;
    }

    private void joinWithNeighbour(Node parent, int index) {
        int left = index > 0 ? index - 1 : index;
        if (left + 1 >= parent.size || parent.child(left).size + parent.child(left + 1).size > JOINED) {
            return;
        }
        var right = parent.child(left + 1);
        if (!right.leaf) {
            // the first bound of an inner node is not maintained: take it from the parent
            right = own(right);
            right.keys[0] = parent.keys[left + 1];
        }
        var joined = own(parent.child(left));
        joined.append(right, 0, right.size);
        parent.slots[left] = joined;
        parent.remove(left + 1);
    }

    private Node own(Node node) {
        return node.owner == this ? node : node.copy(this);
    }
}
