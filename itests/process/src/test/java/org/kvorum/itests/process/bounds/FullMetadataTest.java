// SPDX-License-Identifier: Apache-2.0
package org.kvorum.itests.process.bounds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.proto.authpb.Permission;
import org.kvorum.proto.etcdserverpb.AuthRoleAddRequest;
import org.kvorum.proto.etcdserverpb.AuthRoleDeleteRequest;
import org.kvorum.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import org.kvorum.proto.etcdserverpb.AuthUserAddRequest;
import org.kvorum.proto.etcdserverpb.AuthUserChangePasswordRequest;
import org.kvorum.proto.etcdserverpb.AuthUserDeleteRequest;

/** Fills the heap with users or roles until the member refuses them. It must restart, and let them be deleted. */
@Tag("full")
final class FullMetadataTest {
    private static final long SEED = Long.getLong("kvorum.seed", 1);

    enum Growth {
        MANY_ROLES,
        ONE_ROLE,
        USERS
    }

    @ParameterizedTest
    @EnumSource
    void aFullMemberRefusesMoreAndKeepsRunning(Growth growth, @TempDir Path directory) throws IOException {
        try (var fixture = new Fixture(directory, "bbolt", new Data(Shape.LARGE, 1, 1), "--bcrypt-cost=4")) {
            var operation = new Operation(growth.name(), (member, unused) -> fillAndEmpty(member, growth));
            System.out.println(fixture.run(new Search.Case(growth + ", seed " + SEED, operation, Consumers.FAST)));
        }
    }

    private static String fillAndEmpty(Fixture fixture, Growth growth) throws Exception {
        var random = new Random(SEED);
        var added = new int[1];
        assertThatThrownBy(() -> {
                    // Together, these would be twice the heap.
                    for (; added[0] < 400; added[0]++) {
                        add(fixture, growth, added[0], 300_000 + random.nextInt(800_000));
                    }
                })
                .hasMessageContaining("database space exceeded");
        assertThat(added[0]).isGreaterThan(3);

        fixture.crash();

        for (int i = 0; i < (growth == Growth.ONE_ROLE ? 1 : added[0]); i++) {
            if (growth == Growth.USERS) {
                fixture.call(
                        ApiMethod.USER_DELETE,
                        AuthUserDeleteRequest.newBuilder().setName("n" + i));
            } else {
                fixture.call(
                        ApiMethod.ROLE_DELETE,
                        AuthRoleDeleteRequest.newBuilder().setRole("n" + i));
            }
        }
        fixture.call(ApiMethod.ROLE_ADD, AuthRoleAddRequest.newBuilder().setName("again"));
        return growth + ": " + added[0];
    }

    private static void add(Fixture fixture, Growth growth, int number, int size) throws IOException {
        if (growth == Growth.USERS) {
            fixture.call(ApiMethod.USER_ADD, AuthUserAddRequest.newBuilder().setName("n" + number));
            fixture.call(
                    ApiMethod.USER_CHANGE_PASSWORD,
                    AuthUserChangePasswordRequest.newBuilder()
                            .setName("n" + number)
                            .setHashedPassword("AAAA".repeat(size / 3)));
            return;
        }
        var role = "n" + (growth == Growth.ONE_ROLE ? 0 : number);
        if (growth == Growth.MANY_ROLES || number == 0) {
            fixture.call(ApiMethod.ROLE_ADD, AuthRoleAddRequest.newBuilder().setName(role));
        }
        var key = ByteString.copyFromUtf8(number + "k".repeat(size));
        fixture.call(
                ApiMethod.ROLE_GRANT_PERMISSION,
                AuthRoleGrantPermissionRequest.newBuilder()
                        .setName(role)
                        .setPerm(Permission.newBuilder()
                                .setKey(key)
                                .setRangeEnd(number % 4 == 0 ? ByteString.EMPTY : ByteString.copyFromUtf8("z"))));
    }
}
