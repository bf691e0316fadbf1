// SPDX-License-Identifier: Apache-2.0
package org.kvorum.policy;

import java.util.ArrayList;
import java.util.List;
import org.kvorum.api.auth.Caller;
import org.kvorum.api.auth.ClientCall;
import org.kvorum.bytes.Bytes;

/** The accounts that were charged for one call, so that its later requests and its responses find them. Thread-safe. */
final class Receipt implements ClientCall.Receipt {
    final Account user;

    private final Caller caller;
    private final Bytes group;
    private volatile List<Account> prefixes = List.of();

    /** The accounts in which the call counts as a large read. */
    private volatile List<Account> reading = List.of();

    /**
     * Creates the receipt of a call that the user was charged for.
     *
     * @param group the group of its first key
     */
    Receipt(Account user, Caller caller, Bytes group) {
        this.user = user;
        this.caller = caller;
        this.group = group;
    }

    /** Returns whether the requests of a caller appear in the statistics. */
    static boolean isShown(Caller caller) {
        var call = caller.call();
        return call == null || !call.isMonitoring();
    }

    List<Account> prefixes() {
        return prefixes;
    }

    synchronized void add(Account prefix) {
        prefixes = with(prefixes, prefix);
    }

    /** Counts the call as a large read, unless it is one already. */
    synchronized void readLarge(Account account) {
        if (!reading.contains(account)) {
            account.beginLargeRead();
            reading = with(reading, account);
        }
    }

    private static List<Account> with(List<Account> accounts, Account added) {
        if (accounts.isEmpty()) {
            return List.of(added);
        }
        var all = new ArrayList<>(accounts);
        all.add(added);
        return List.copyOf(all);
    }

    @Override
    public String owner() {
        return UsageAccounts.client(caller) + ' ' + group;
    }

    @Override
    public void responded(long bytes) {
        user.bytes(bytes, isShown(caller));
        var charged = prefixes;
        for (int i = 0; i < charged.size(); i++) {
            charged.get(i).bytes(bytes, isShown(caller));
        }
    }

    @Override
    public void release() {
        if (!reading.isEmpty()) {
            synchronized (this) {
                reading.forEach(Account::endLargeRead);
                reading = List.of();
            }
        }
    }
}
