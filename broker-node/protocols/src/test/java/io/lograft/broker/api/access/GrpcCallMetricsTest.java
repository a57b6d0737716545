package io.lograft.broker.api.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.TestAccess;
import io.lograft.broker.usage.ClientUsageKey;
import io.lograft.broker.usage.ConnectionMeters;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.DiagnosticsServiceGrpc;
import io.lograft.proto.v1.ListClientsRequest;
import io.lograft.wire.CallHeaders;
import io.lograft.wire.GrpcErrors;
import org.junit.jupiter.api.Test;

/** Each request counts once, for the client that sent it. */
final class GrpcCallMetricsTest {
    private static final MethodDescriptor<?, ?> METHOD = DiagnosticsServiceGrpc.getListClientsMethod();
    private static final CallerIdentity ALICE = TestAccess.user("alice");

    private final TestAccess access = new TestAccess(SecurityMode.REQUIRED);
    private final ConnectionMeters connection =
            new ConnectionMeters(access.authorizer.clients(), ClientUsageKey.GRPC, "10.0.0.9", 40_000);
    private final Metadata headers = new Metadata();

    private GrpcCallMetrics call(CallerIdentity who, MethodDescriptor<?, ?> method) {
        GrpcCallMetrics usage = new GrpcCallMetrics(access.authorizer, method);
        usage.identified(who, "billing", headers, connection);
        usage.received(ListClientsRequest.newBuilder().setUser("four").build());
        return usage;
    }

    private String metrics() {
        access.pass(1_000);
        access.authorizer.tick();
        return access.authorizer.requests().metrics()
                + access.authorizer.clients().metrics();
    }

    @Test
    void aCallCountsWithItsSoftwareAndItsError() {
        headers.put(CallHeaders.USER_AGENT, "lograft-java/0.3.0 grpc-java-netty/1.0");
        StatusRuntimeException busy = GrpcErrors.exception(ErrorCode.BUSY, "no room");
        call(ALICE, METHOD).ended(busy.getStatus(), busy.getTrailers());

        assertThat(metrics())
                .contains("received_bytes_total{user=\"alice\",client_id=\"billing\"} 6\n", "error=\"BUSY\"} 1\n");
        assertThat(access.authorizer.clients().clients().getFirst().software().userAgent())
                .isEqualTo("lograft-java/0.3.0");
    }

    @Test
    void aRelayedCallCountsOnlyWhereItIsServedAndWithTheClientsAddress() {
        call(
                ALICE,
                METHOD.toBuilder()
                        .setFullMethodName("relay." + METHOD.getFullMethodName())
                        .build());
        headers.put(CallHeaders.ON_BEHALF_OF, ALICE.text());
        call(ALICE, METHOD).terminated();

        assertThat(metrics())
                .contains("client_requests_total{user=\"alice\",client_id=\"billing\"} 1\n")
                .contains("lograft_client_connections{user=\"alice\",client_id=\"billing\"} 1\n");
        assertThat(access.authorizer.clients().clients())
                .filteredOn(client -> client.flow().requests() > 0)
                .extracting(client -> client.key().host())
                .containsExactly(ALICE.host());
        assertThat(access.authorizer.clients().connections()).hasSize(1);
    }

    @Test
    void callsOfBrokersAndOfTheSimpleApisOwnClientsDoNotCount() {
        call(CallerIdentity.broker(2, "10.0.0.2"), METHOD);
        headers.put(CallHeaders.ON_BEHALF_OF, ALICE.text());
        headers.put(CallHeaders.CHARGED, "true");
        call(ALICE, METHOD);

        assertThat(metrics().lines()).allMatch(line -> line.startsWith("#"));
    }
}
