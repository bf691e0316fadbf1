// SPDX-License-Identifier: Apache-2.0
package org.kvorum.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.kvorum.api.client.StatusCode;
import org.kvorum.api.client.rpc.ApiMethod;
import org.kvorum.api.client.rpc.MethodAccess;
import org.kvorum.api.client.rpc.RpcException;
import org.kvorum.api.env.Environment;
import org.kvorum.api.member.KvorumMember;
import org.kvorum.api.member.MemberDefinition;
import org.kvorum.api.rpc.RpcMethod;
import org.kvorum.api.rpc.RpcService;
import org.kvorum.concurrent.EventLoop;
import org.kvorum.proto.v3lockpb.LockRequest;
import org.kvorum.rpc.fake.FakeMember;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

final class ClientEndpointsTest {
    private final OneService settings = new OneService(MemberDefinition.class, () -> EdgeFixture.config(Map.of()));
    private final ServiceReference<KvorumMember> member = registered("n1");
    private final AtomicInteger released = new AtomicInteger();
    private @Nullable KvorumMember there = new FakeMember();

    @Test
    void aServiceWithTwoRegistrationsStaysUntilBothAreGone() {
        var loops = started(new TestEnvironment());
        var endpoints = new ClientEndpoints(framework(), new TestEnvironment(), loops);
        ServiceReference<RpcService> own = registered("n1");
        ServiceReference<RpcService> foreign = registered("n2");
        ServiceReference<RpcService> forAll = registered(null);
        ServiceReference<RpcService> forAllAgain = registered(null);
        endpoints.mount(own, new Lock());
        var one = new Lock();
        List.of(foreign, own, forAll, forAllAgain).forEach(reference -> endpoints.mount(reference, one));
        var served = Objects.requireNonNull(endpoints.addingService(member));

        for (var gone : List.of(foreign, own, forAll)) {
            endpoints.unmount(gone);
            assertThat(lock()).isEqualTo("UNKNOWN: mutex: session is expired");
        }
        endpoints.unmount(forAllAgain);
        assertThat(lock()).isEqualTo("UNIMPLEMENTED: unknown service v3lockpb.Lock");

        endpoints.removedService(member, served);
        loops.close();
    }

    @Test
    void ignoresAMemberThatHasDisappearedAgain() {
        there = null;
        var loops = started(new TestEnvironment());

        var served = new ClientEndpoints(framework(), new TestEnvironment(), loops).addingService(member);

        assertThat(served).isNull();
        loops.close();
    }

    @Test
    void leavesNothingOpenIfTheLoopsCannotBeCreated() {
        var loops = started(new NoLoops());
        var endpoints = new ClientEndpoints(framework(), new TestEnvironment(), loops);

        assertThatThrownBy(() -> endpoints.addingService(member)).isInstanceOf(CompletionException.class);

        assertThat(released).hasValue(1);
        loops.close();
    }

    private String lock() {
        return LocalCall.of(settings.channel(), ApiMethod.LOCK, List.of(LockRequest.getDefaultInstance()))
                .end
                .join();
    }

    @SuppressWarnings("ReferenceEquality")
    private BundleContext framework() {
        return OneService.fake(BundleContext.class, (name, arguments) -> {
            if (name.equals("getService") && arguments[0] == member) {
                return there;
            }
            if (name.equals("ungetService") && arguments[0] == member) {
                return released.incrementAndGet();
            }
            return settings.respond(name, arguments);
        });
    }

    @SuppressWarnings("unchecked")
    private static <T> ServiceReference<T> registered(@Nullable String member) {
        return OneService.fake(
                ServiceReference.class, (name, arguments) -> arguments[0].equals(KvorumMember.NAME) ? member : null);
    }

    private record Lock() implements RpcService {
        @Override
        public String name() {
            return "v3lockpb.Lock";
        }

        @Override
        public List<RpcMethod> methods() {
            return List.of(new RpcMethod.Unary(
                    "Lock",
                    MethodAccess.EVERYBODY,
                    (context, request, reply) ->
                            reply.fail(new RpcException(StatusCode.UNKNOWN, "mutex: session is expired"))));
        }
    }

    /** A component that failed to create its loops. */
    private static final class NoLoops extends TestEnvironment {
        @Override
        public EventLoop newEventLoop(String name, Consumer<Throwable> failure) {
            failure.accept(new IllegalStateException("no more files"));
            return super.newEventLoop(name, failure);
        }
    }

    private static ClientLoops started(Environment environment) {
        var loops = new ClientLoops(environment);
        loops.start();
        return loops;
    }
}
