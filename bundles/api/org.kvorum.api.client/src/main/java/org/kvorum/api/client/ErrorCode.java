// SPDX-License-Identifier: Apache-2.0
package org.kvorum.api.client;

/**
 * The reasons to reject a request. The status codes and messages are etcd's, even where etcd returns {@code Unknown} by
 * mistake.
 */
public enum ErrorCode {
    EMPTY_KEY(StatusCode.INVALID_ARGUMENT, "etcdserver: key is not provided"),
    KEY_NOT_FOUND(StatusCode.INVALID_ARGUMENT, "etcdserver: key not found"),
    VALUE_PROVIDED(StatusCode.INVALID_ARGUMENT, "etcdserver: value is provided"),
    LEASE_PROVIDED(StatusCode.INVALID_ARGUMENT, "etcdserver: lease is provided"),
    TOO_MANY_OPS(StatusCode.INVALID_ARGUMENT, "etcdserver: too many operations in txn request"),
    DUPLICATE_KEY(StatusCode.INVALID_ARGUMENT, "etcdserver: duplicate key given in txn request"),
    INVALID_SORT_OPTION(StatusCode.INVALID_ARGUMENT, "etcdserver: invalid sort option"),
    COMPACTED(StatusCode.OUT_OF_RANGE, "etcdserver: mvcc: required revision has been compacted"),
    FUTURE_REVISION(StatusCode.OUT_OF_RANGE, "etcdserver: mvcc: required revision is a future revision"),
    NO_SPACE(StatusCode.RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded"),
    LEASE_NOT_FOUND(StatusCode.NOT_FOUND, "etcdserver: requested lease not found"),
    LEASE_EXISTS(StatusCode.FAILED_PRECONDITION, "etcdserver: lease already exists"),
    LEASE_TTL_TOO_LARGE(StatusCode.OUT_OF_RANGE, "etcdserver: too large lease TTL"),
    NOT_PRIMARY_LESSOR(StatusCode.UNKNOWN, "not a primary lessor"),
    REQUEST_TOO_LARGE(StatusCode.INVALID_ARGUMENT, "etcdserver: request is too large"),
    TOO_MANY_REQUESTS(StatusCode.UNKNOWN, "etcdserver: too many requests"),
    /** etcd has no such error. The message names the limit. */
    LIMIT_REACHED(StatusCode.RESOURCE_EXHAUSTED, "etcdserver: limit reached"),
    NO_LEADER(StatusCode.UNAVAILABLE, "etcdserver: no leader"),
    LEADER_CHANGED(StatusCode.UNAVAILABLE, "etcdserver: leader changed"),
    NOT_LEADER(StatusCode.FAILED_PRECONDITION, "etcdserver: not leader"),
    NOT_CAPABLE(StatusCode.FAILED_PRECONDITION, "etcdserver: not capable"),
    STOPPED(StatusCode.UNAVAILABLE, "etcdserver: server stopped"),
    TIMEOUT(StatusCode.UNAVAILABLE, "etcdserver: request timed out"),
    TIMEOUT_LEADER_FAILURE(
            StatusCode.UNAVAILABLE, "etcdserver: request timed out, possibly due to previous leader failure"),
    TIMEOUT_CONNECTION_LOST(StatusCode.UNAVAILABLE, "etcdserver: request timed out, possibly due to connection lost"),
    TIMEOUT_WAIT_APPLIED(
            StatusCode.UNAVAILABLE, "etcdserver: request timed out, waiting for the applied index took too long"),
    DEADLINE_EXCEEDED(StatusCode.DEADLINE_EXCEEDED, "context deadline exceeded"),
    REQUEST_CANCELED(StatusCode.CANCELED, "etcdserver: request canceled"),
    PROPOSAL_DROPPED(StatusCode.UNKNOWN, "raft proposal dropped"),
    CORRUPT(StatusCode.DATA_LOSS, "etcdserver: corrupt cluster"),
    /** etcd has no such error. Clients try another member. */
    MEMBER_CORRUPT(StatusCode.UNAVAILABLE, "etcdserver: the data of this member is corrupt; see its log output"),
    UNHEALTHY(StatusCode.UNAVAILABLE, "etcdserver: unhealthy cluster"),
    LEARNER_UNSUPPORTED(StatusCode.FAILED_PRECONDITION, "etcdserver: rpc not supported for learner"),
    MEMBER_NOT_FOUND(StatusCode.NOT_FOUND, "etcdserver: member not found"),
    MEMBER_EXISTS(StatusCode.FAILED_PRECONDITION, "etcdserver: member ID already exist"),
    PEER_URL_EXISTS(StatusCode.FAILED_PRECONDITION, "etcdserver: Peer URLs already exists"),
    MEMBER_BAD_URLS(StatusCode.INVALID_ARGUMENT, "etcdserver: given member URLs are invalid"),
    MEMBER_NOT_LEARNER(StatusCode.FAILED_PRECONDITION, "etcdserver: can only promote a learner member"),
    LEARNER_NOT_READY(
            StatusCode.FAILED_PRECONDITION,
            "etcdserver: can only promote a learner member which is in sync with leader"),
    TOO_MANY_LEARNERS(StatusCode.FAILED_PRECONDITION, "etcdserver: too many learner members in cluster"),
    NOT_ENOUGH_STARTED_MEMBERS(
            StatusCode.UNKNOWN, "etcdserver: re-configuration failed due to not enough started members"),
    BAD_LEADER_TRANSFEREE(StatusCode.FAILED_PRECONDITION, "etcdserver: bad leader transferee"),
    LEADER_TRANSFER_TIMEOUT(StatusCode.UNKNOWN, "etcdserver: request timed out, leader transfer took too long"),
    CLUSTER_VERSION_UNAVAILABLE(
            StatusCode.FAILED_PRECONDITION, "etcdserver: cluster version not found during downgrade"),
    WRONG_DOWNGRADE_VERSION_FORMAT(StatusCode.INVALID_ARGUMENT, "etcdserver: wrong downgrade target version format"),
    INVALID_DOWNGRADE_TARGET_VERSION(StatusCode.INVALID_ARGUMENT, "etcdserver: invalid downgrade target version"),
    DOWNGRADE_IN_PROGRESS(StatusCode.FAILED_PRECONDITION, "etcdserver: cluster has a downgrade job in progress"),
    NO_INFLIGHT_DOWNGRADE(StatusCode.FAILED_PRECONDITION, "etcdserver: no inflight downgrade job"),
    /** etcd has no such error. Its status is not that of a refusal, because the transaction may have had an effect. */
    TXN_RESPONSE_TOO_LARGE(
            StatusCode.UNKNOWN,
            "etcdserver: the transaction's response needs too much memory; its writes, if any, were"
                    + " applied: read less in one transaction"),
    UNKNOWN_METHOD(StatusCode.UNKNOWN, "etcdserver: unknown method"),
    AUTH_NOT_ENABLED(StatusCode.FAILED_PRECONDITION, "etcdserver: authentication is not enabled"),
    AUTH_FAILED(StatusCode.INVALID_ARGUMENT, "etcdserver: authentication failed, invalid user ID or password"),
    AUTH_OLD_REVISION(StatusCode.INVALID_ARGUMENT, "etcdserver: revision of auth store is old"),
    INVALID_AUTH_TOKEN(StatusCode.UNAUTHENTICATED, "etcdserver: invalid auth token"),
    INVALID_AUTH_MANAGEMENT(StatusCode.INVALID_ARGUMENT, "etcdserver: invalid auth management"),
    PERMISSION_DENIED(StatusCode.PERMISSION_DENIED, "etcdserver: permission denied"),
    PERMISSION_NOT_GIVEN(StatusCode.INVALID_ARGUMENT, "etcdserver: permission not given"),
    PERMISSION_NOT_GRANTED(StatusCode.FAILED_PRECONDITION, "etcdserver: permission is not granted to the role"),
    ROOT_USER_NOT_FOUND(StatusCode.FAILED_PRECONDITION, "etcdserver: root user does not exist"),
    ROOT_ROLE_NOT_GRANTED(StatusCode.FAILED_PRECONDITION, "etcdserver: root user does not have root role"),
    USER_EMPTY(StatusCode.INVALID_ARGUMENT, "etcdserver: user name is empty"),
    USER_EXISTS(StatusCode.FAILED_PRECONDITION, "etcdserver: user name already exists"),
    USER_NOT_FOUND(StatusCode.FAILED_PRECONDITION, "etcdserver: user name not found"),
    ROLE_EMPTY(StatusCode.INVALID_ARGUMENT, "etcdserver: role name is empty"),
    ROLE_EXISTS(StatusCode.FAILED_PRECONDITION, "etcdserver: role name already exists"),
    ROLE_NOT_FOUND(StatusCode.FAILED_PRECONDITION, "etcdserver: role name not found"),
    ROLE_NOT_GRANTED(StatusCode.FAILED_PRECONDITION, "etcdserver: role is not granted to the user"),
    NO_PASSWORD_USER(StatusCode.UNKNOWN, "auth: authentication failed, password was given for no password user"),
    PASSWORD_TOO_LONG(StatusCode.UNKNOWN, "bcrypt: password length exceeds 72 bytes"),
    TOKENS_NOT_SIGNED(StatusCode.UNKNOWN, "auth: token signing attempted with verify-only key"),
    TOKENS_MISSING(StatusCode.UNKNOWN, "auth: no token provider for --auth-token is installed"),
    /** etcd has no such error. */
    NO_BACKUP(StatusCode.FAILED_PRECONDITION, "etcdserver: this member has no backup"),
    /** etcd has no such error. The message gives the reason and the recovery window. */
    BACKUP_UNREADABLE(StatusCode.FAILED_PRECONDITION, "etcdserver: cannot read the backup"),
    /** etcd has no such error. */
    STALE_APPROVAL(
            StatusCode.FAILED_PRECONDITION, "etcdserver: the member or the cluster has changed; nothing was approved"),
    /** etcd has no such error. It ends a watch stream after a logout or a new password. */
    LOGIN_ENDED(StatusCode.UNAVAILABLE, "etcdserver: the login has ended"),
    /** Only in clients: no member could be reached, so the request was not sent. */
    UNREACHABLE(StatusCode.UNAVAILABLE, "no endpoint is reachable"),
    /** Only in clients: the connection broke after the request was sent. */
    CONNECTION_LOST(StatusCode.UNAVAILABLE, "the connection was lost"),
    /** Only in clients: the cluster was restored or replaced, so earlier revisions and leases are not valid. */
    HISTORY_CHANGED(StatusCode.FAILED_PRECONDITION, "the history of the cluster has changed"),
    /** Only in clients: the client is closed. */
    CLIENT_CLOSED(StatusCode.CANCELED, "the client is closed"),
    /** Only in clients: an error whose message is not in this list. */
    OTHER(StatusCode.UNKNOWN, "unknown error");

    private final StatusCode status;
    private final String text;

    ErrorCode(StatusCode status, String text) {
        this.status = status;
        this.text = text;
    }

    /**
     * Returns the error that has this message, possibly followed by a colon and details; {@link #OTHER} if none has.
     */
    public static ErrorCode ofText(String text) {
        for (var error : values()) {
            if (text.equals(error.text)
                    || (text.startsWith(error.text) && text.startsWith(": ", error.text.length()))) {
                return error;
            }
        }
        return OTHER;
    }

    /** Returns the status code for clients. */
    public StatusCode status() {
        return status;
    }

    /** Returns etcd's error message. */
    public String text() {
        return text;
    }
}
