package io.lograft.broker.api.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.api.queue.QueueAccessRules;
import io.lograft.proto.v1.ControllerServiceGrpc;
import io.lograft.proto.v1.FetchServiceGrpc;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.MetadataServiceGrpc;
import io.lograft.proto.v1.ProduceServiceGrpc;
import io.lograft.proto.v1.QueueServiceGrpc;
import io.lograft.proto.v1.ReplicationServiceGrpc;
import io.lograft.proto.v1.TransactionPeerServiceGrpc;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class IsolatedBrokerCallPolicyTest {
    @Test
    void everyStreamOfClientsEndsAndNoneOfBrokers() {
        RpcAccessRules rules = new RpcAccessRules();
        QueueAccessRules.addTo(rules);

        assertThat(Stream.of(
                                LogServiceGrpc.getServiceDescriptor(),
                                FetchServiceGrpc.getServiceDescriptor(),
                                ProduceServiceGrpc.getServiceDescriptor(),
                                QueueServiceGrpc.getServiceDescriptor(),
                                MetadataServiceGrpc.getServiceDescriptor(),
                                ReplicationServiceGrpc.getServiceDescriptor(),
                                ControllerServiceGrpc.getServiceDescriptor(),
                                TransactionPeerServiceGrpc.getServiceDescriptor())
                        .flatMap(service -> service.getMethods().stream())
                        .filter(method -> IsolatedBrokerCallPolicy.isEnded(rules, method))
                        .map(method -> method.getBareMethodName()))
                .containsExactlyInAnyOrder(
                        "Publish",
                        "PublishBatch",
                        "Subscribe",
                        "Work",
                        "Fetch",
                        "Produce",
                        "LeaseRecords",
                        "WatchMetadata");
    }

    @Test
    void onlyTheSimpleApiIsRefused() {
        assertThat(IsolatedBrokerCallPolicy.isRefused(LogServiceGrpc.getTransactMethod()))
                .isTrue();
        assertThat(IsolatedBrokerCallPolicy.isRefused(FetchServiceGrpc.getFetchMethod()))
                .isFalse();
    }
}
