package io.lograft.client.fake;

import io.grpc.stub.StreamObserver;
import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.BlockedUser;
import io.lograft.access.Operation;
import io.lograft.access.Quota;
import io.lograft.access.RoleMember;
import io.lograft.proto.v1.AlterAccessRequest;
import io.lograft.proto.v1.AlterAccessResponse;
import io.lograft.proto.v1.BrokerProtection;
import io.lograft.proto.v1.DescribeAccessRequest;
import io.lograft.proto.v1.DescribeAccessResponse;
import io.lograft.proto.v1.DescribeSecurityRequest;
import io.lograft.proto.v1.DescribeSecurityResponse;
import io.lograft.proto.v1.ExplainAccessRequest;
import io.lograft.proto.v1.ExplainAccessResponse;
import io.lograft.proto.v1.SecurityServiceGrpc;
import io.lograft.wire.AccessItems;
import java.util.List;

/** Knows the user jörg, and takes every change. */
final class FakeSecurityService extends SecurityServiceGrpc.SecurityServiceImplBase {
    private static final List<AccessEntry> ENTRIES = List.of(
            AccessRule.allow("jörg", Operation.READ, "größe"),
            new RoleMember("viewer", "jörg"),
            new BlockedUser("jörg"),
            new Quota(new Quota.Owner("jörg", ""), Quota.Kind.PRODUCER_BYTE_RATE, 2e7));

    @Override
    public void alterAccess(AlterAccessRequest request, StreamObserver<AlterAccessResponse> client) {
        client.onNext(AlterAccessResponse.getDefaultInstance());
        client.onCompleted();
    }

    @Override
    public void describeAccess(DescribeAccessRequest request, StreamObserver<DescribeAccessResponse> client) {
        client.onNext(DescribeAccessResponse.newBuilder()
                .addAllItems(ENTRIES.stream().map(AccessItems::item).toList())
                .build());
        client.onCompleted();
    }

    @Override
    public void explainAccess(ExplainAccessRequest request, StreamObserver<ExplainAccessResponse> client) {
        client.onNext(ExplainAccessResponse.newBuilder()
                .setReason("no rule about " + request.getResource())
                .build());
        client.onCompleted();
    }

    @Override
    public void describeSecurity(DescribeSecurityRequest request, StreamObserver<DescribeSecurityResponse> client) {
        client.onNext(DescribeSecurityResponse.newBuilder()
                .addBrokers(BrokerProtection.newBuilder().setMode("open"))
                .build());
        client.onCompleted();
    }
}
