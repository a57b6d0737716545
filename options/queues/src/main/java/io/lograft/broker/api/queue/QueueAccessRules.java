package io.lograft.broker.api.queue;

import static io.lograft.access.Operation.ALTER_CONFIGS;
import static io.lograft.access.Operation.DELETE;
import static io.lograft.access.Operation.DESCRIBE;
import static io.lograft.access.Operation.READ;

import io.lograft.access.Resource;
import io.lograft.broker.api.access.RpcAccessRules;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.QueuePeerServiceGrpc;
import io.lograft.proto.v1.QueueServiceGrpc;

/** The permissions and quotas of the gRPC methods for queues, among them those of the simple API. */
public final class QueueAccessRules {
    private QueueAccessRules() {}

    public static void addTo(RpcAccessRules rules) {
        rules.users(QueueServiceGrpc.getLeaseRecordsMethod())
                .checks(QueueAclChecks::lease)
                .readsRecords();
        rules.users(QueueServiceGrpc.getSettleRecordsMethod()).checks(QueueAclChecks::settle);
        rules.users(QueueServiceGrpc.getQueueHeartbeatMethod()).checks(QueueAclChecks::heartbeat);
        rules.users(QueueServiceGrpc.getCreateQueueMethod())
                .checks(QueueAclChecks::create)
                .changesMetadata();
        rules.users(QueueServiceGrpc.getAlterQueueMethod())
                .checks((call, request) -> call.require(ALTER_CONFIGS, Resource.group(request.getQueue()), request))
                .changesMetadata();
        rules.users(QueueServiceGrpc.getDescribeQueueMethod())
                .onGroup(DESCRIBE, request -> request.getQueue())
                .filtersResponse(QueueAclChecks::described);
        rules.users(QueueServiceGrpc.getCommandQueueMethod()).checks(QueueAclChecks::command);
        // The service authorizes the topics, because only the queue's store knows them.
        rules.users(QueueServiceGrpc.getRedriveQueueMethod()).onGroup(READ, request -> request.getQueue());
        rules.users(QueueServiceGrpc.getResetQueueMethod()).checks(QueueAclChecks::reset);
        rules.users(QueueServiceGrpc.getDeleteQueueMethod()).onGroup(DELETE, request -> request.getQueue());
        rules.users(LogServiceGrpc.getWorkMethod()).checks(QueueAclChecks::work).readsRecords();
        rules.users(LogServiceGrpc.getReceiveOneMethod())
                .checks(QueueAclChecks::receiveOne)
                .readsRecords();
        // The topic is in the receipt, and is authorized when the gateway settles on the caller's behalf.
        rules.users(LogServiceGrpc.getSettleOneMethod()).onGroup(READ, request -> request.getQueue());
        rules.brokers(QueuePeerServiceGrpc.getAskAboutQueueMethod());
    }
}
