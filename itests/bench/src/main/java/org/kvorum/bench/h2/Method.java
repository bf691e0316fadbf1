// SPDX-License-Identifier: Apache-2.0
package org.kvorum.bench.h2;

/** A gRPC method, identified by the path of its requests: {@code /package.Service/Method}. */
public record Method(String path) {

    public static final Method RANGE = new Method("/etcdserverpb.KV/Range");
    public static final Method RANGE_STREAM = new Method("/etcdserverpb.KV/RangeStream");
    public static final Method COMPACT = new Method("/etcdserverpb.KV/Compact");
    public static final Method PUT = new Method("/etcdserverpb.KV/Put");
    public static final Method TXN = new Method("/etcdserverpb.KV/Txn");
    public static final Method WATCH = new Method("/etcdserverpb.Watch/Watch");
    public static final Method LEASE_GRANT = new Method("/etcdserverpb.Lease/LeaseGrant");
    public static final Method STATUS = new Method("/etcdserverpb.Maintenance/Status");
}
