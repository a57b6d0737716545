package io.lograft.broker.api.access;

import static io.lograft.access.Operation.ALTER;
import static io.lograft.access.Operation.ALTER_ACCESS;
import static io.lograft.access.Operation.ALTER_CONFIGS;
import static io.lograft.access.Operation.DELETE;
import static io.lograft.access.Operation.DESCRIBE;
import static io.lograft.access.Operation.DESCRIBE_CONFIGS;
import static io.lograft.access.Operation.READ;
import static io.lograft.access.Operation.WRITE;

import io.grpc.MethodDescriptor;
import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.ControllerMutationCosts;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.transport.GrpcRelayHandlerRegistry;
import io.lograft.model.InternalTopic;
import io.lograft.model.ProbeTopicNames;
import io.lograft.proto.v1.AddPartitionsRequest;
import io.lograft.proto.v1.AdminServiceGrpc;
import io.lograft.proto.v1.AlterTopicRequest;
import io.lograft.proto.v1.BalanceServiceGrpc;
import io.lograft.proto.v1.ClusterProbeServiceGrpc;
import io.lograft.proto.v1.CommitOffsetsRequest;
import io.lograft.proto.v1.ConsumerHeartbeatRequest;
import io.lograft.proto.v1.ControllerServiceGrpc;
import io.lograft.proto.v1.DeleteOffsetsRequest;
import io.lograft.proto.v1.DescribeTransactionRequest;
import io.lograft.proto.v1.DiagnosticsServiceGrpc;
import io.lograft.proto.v1.FetchOffsetsRequest;
import io.lograft.proto.v1.FetchServiceGrpc;
import io.lograft.proto.v1.FindCoordinatorRequest;
import io.lograft.proto.v1.GroupServiceGrpc;
import io.lograft.proto.v1.HeartbeatRequest;
import io.lograft.proto.v1.HistoryServiceGrpc;
import io.lograft.proto.v1.InitTransactionsRequest;
import io.lograft.proto.v1.JoinGroupRequest;
import io.lograft.proto.v1.LastSequencesRequest;
import io.lograft.proto.v1.LeaveGroupRequest;
import io.lograft.proto.v1.LogDirectoryServiceGrpc;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.MetadataServiceGrpc;
import io.lograft.proto.v1.OperationsServiceGrpc;
import io.lograft.proto.v1.ProduceResponse;
import io.lograft.proto.v1.ProduceServiceGrpc;
import io.lograft.proto.v1.PublishOneRequest;
import io.lograft.proto.v1.PublishRequest;
import io.lograft.proto.v1.QuorumServiceGrpc;
import io.lograft.proto.v1.ReplicationServiceGrpc;
import io.lograft.proto.v1.SecurityServiceGrpc;
import io.lograft.proto.v1.SyncGroupRequest;
import io.lograft.proto.v1.TransactRequest;
import io.lograft.proto.v1.TransactionPeerServiceGrpc;
import io.lograft.proto.v1.TransactionServiceGrpc;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The table of the permissions and quotas of all gRPC methods, as documented in
 * {@code docs/reference/access-control.md}. A method without a rule is denied.
 *
 * <p>The options add their rules before the broker starts. After that, any thread may read the table.
 */
public final class RpcAccessRules {
    private final Map<String, RpcAccessRule<?, ?>> rules = new HashMap<>();

    /** Creates the table with the core's rules. */
    public RpcAccessRules() {
        records();
        metadata();
        groups();
        transactions();
        administration();
        operations();
        betweenBrokers();
    }

    @SuppressWarnings("unchecked") // The key names the method, and with it its types.
    <Q, R> RpcAccessRule<Q, R> of(MethodDescriptor<Q, R> method) {
        String name = method.getFullMethodName();
        RpcAccessRule<Q, R> rule = (RpcAccessRule<Q, R>) rules.get(name);
        if (rule != null) {
            return rule;
        }
        if (name.equals("grpc.health.v1.Health/Check")) {
            return new RpcAccessRule<>(RpcAccessRule.Audience.ANYBODY);
        }
        boolean needsNoRight = name.startsWith("grpc.reflection.")
                || name.startsWith("grpc.health.")
                || name.startsWith(GrpcRelayHandlerRegistry.PREFIX);
        return new RpcAccessRule<>(needsNoRight ? RpcAccessRule.Audience.SIGNED_IN : RpcAccessRule.Audience.NOBODY);
    }

    private void records() {
        // A producer id grants no access, and denying a batch later gives an error that names the topic.
        users(ProduceServiceGrpc.getAllocateProducerIdMethod());
        users(ProduceServiceGrpc.getProduceMethod())
                .filtersRequest(ProduceFetchAclChecks::produce)
                .sendsWhileThrottled(
                        ProduceResponse.newBuilder().setThrottled(true).build())
                .writesRecords();
        users(ProduceServiceGrpc.getAppendAtOffsetMethod())
                .checks(ProduceFetchAclChecks::append)
                .writesRecords();
        users(FetchServiceGrpc.getFetchMethod())
                .filtersRequest(ProduceFetchAclChecks::fetch)
                .readsRecords();
        users(LogServiceGrpc.getPublishOneMethod())
                .onTopic(WRITE, PublishOneRequest::getTopic)
                .writesRecords();
        users(LogServiceGrpc.getPublishMethod())
                .onTopic(WRITE, PublishRequest::getTopic)
                .checks(ProduceFetchAclChecks::producerName)
                .writesRecords();
        users(LogServiceGrpc.getPublishBatchMethod())
                .checks(ProduceFetchAclChecks::publishBatch)
                .writesRecords();
        users(LogServiceGrpc.getLastSequencesMethod()).onTopic(DESCRIBE, LastSequencesRequest::getTopic);
        users(LogServiceGrpc.getFetchOneMethod())
                .checks(ProduceFetchAclChecks::fetchOne)
                .readsRecords();
        users(LogServiceGrpc.getSubscribeMethod())
                .checks(ProduceFetchAclChecks::subscribe)
                .readsRecords();
        // It affects only the caller's own streams.
        users(LogServiceGrpc.getRenewCredentialsMethod());
    }

    private void metadata() {
        users(MetadataServiceGrpc.getDescribeClusterMethod())
                .exemptFromConnectionLimits()
                .filtersResponse(ResponseAclFilters::cluster);
        users(MetadataServiceGrpc.getListTopicsMethod()).filtersResponse(ResponseAclFilters::topicList);
        users(MetadataServiceGrpc.getDescribeTopicsMethod())
                .filtersRequest(PerItemAclChecks::describeTopics)
                .filtersResponse(ResponseAclFilters::topics);
        users(MetadataServiceGrpc.getWatchMetadataMethod()).filtersResponse(ResponseAclFilters::metadataUpdate);
        users(MetadataServiceGrpc.getListOffsetsMethod()).filtersRequest(PerItemAclChecks::listOffsets);
    }

    private void groups() {
        users(GroupServiceGrpc.getFindCoordinatorMethod()).onGroup(DESCRIBE, FindCoordinatorRequest::getGroupId);
        users(GroupServiceGrpc.getConsumerHeartbeatMethod())
                .onGroup(READ, ConsumerHeartbeatRequest::getGroupId)
                .checks((call, request) ->
                        request.getTopicsList().forEach(topic -> call.require(DESCRIBE, Resource.topic(topic))));
        users(GroupServiceGrpc.getJoinGroupMethod()).onGroup(READ, JoinGroupRequest::getGroupId);
        users(GroupServiceGrpc.getSyncGroupMethod()).onGroup(READ, SyncGroupRequest::getGroupId);
        users(GroupServiceGrpc.getHeartbeatMethod()).onGroup(READ, HeartbeatRequest::getGroupId);
        users(GroupServiceGrpc.getLeaveGroupMethod()).onGroup(READ, LeaveGroupRequest::getGroupId);
        users(GroupServiceGrpc.getCommitOffsetsMethod())
                .onGroup(READ, CommitOffsetsRequest::getGroupId)
                .filtersRequest(PerItemAclChecks::commitOffsets);
        users(GroupServiceGrpc.getFetchOffsetsMethod())
                .onGroup(DESCRIBE, FetchOffsetsRequest::getGroupId)
                .checks(PerItemAclChecks::fetchOffsets);
        users(GroupServiceGrpc.getListGroupsMethod()).filtersResponse(ResponseAclFilters::groupList);
        users(GroupServiceGrpc.getDescribeGroupsMethod())
                .filtersRequest(PerItemAclChecks::describeGroups)
                .filtersResponse(ResponseAclFilters::groups);
        users(GroupServiceGrpc.getDeleteGroupsMethod()).filtersRequest(PerItemAclChecks::deleteGroups);
        users(GroupServiceGrpc.getDeleteOffsetsMethod())
                .onGroup(Operation.DELETE, DeleteOffsetsRequest::getGroupId)
                .checks((call, request) -> request.getPartitionsList()
                        .forEach(topic -> PerItemAclChecks.refusal(call, READ, topic.getTopicId())
                                .ifPresent(RequestFailedException::raise)));
    }

    private void transactions() {
        users(TransactionServiceGrpc.getFindTransactionCoordinatorMethod()).checks(TransactionAclChecks::find);
        users(TransactionServiceGrpc.getInitTransactionsMethod())
                .onTransactionalId(WRITE, InitTransactionsRequest::getTransactionalId);
        users(TransactionServiceGrpc.getAddToTransactionMethod())
                .onTransactionalId(WRITE, request -> request.getHandle().getTransactionalId())
                .checks(TransactionAclChecks::add);
        users(TransactionServiceGrpc.getCommitInTransactionMethod())
                .onTransactionalId(WRITE, request -> request.getHandle().getTransactionalId())
                .checks(TransactionAclChecks::commit);
        users(TransactionServiceGrpc.getEndTransactionMethod())
                .onTransactionalId(WRITE, request -> request.getHandle().getTransactionalId());
        users(TransactionServiceGrpc.getDescribeTransactionMethod())
                .onTransactionalId(DESCRIBE, DescribeTransactionRequest::getTransactionalId)
                .filtersResponse(TransactionAclChecks::described);
        users(TransactionServiceGrpc.getListTransactionsMethod()).filtersResponse(TransactionAclChecks::listed);
        users(TransactionServiceGrpc.getAbortTransactionMethod())
                .onCluster(ALTER)
                .filtersResponse(TransactionAclChecks::aborted);
        users(TransactionServiceGrpc.getListOpenTransactionsMethod())
                .checks((call, request) -> PerItemAclChecks.refusal(call, DESCRIBE, request.getTopicId())
                        .ifPresent(RequestFailedException::raise))
                .filtersResponse(TransactionAclChecks::open);
        users(LogServiceGrpc.getTransactMethod())
                .onTransactionalId(WRITE, TransactRequest::getTransactionalId)
                .checks(TransactionAclChecks::transact)
                .writesRecords();
    }

    private void administration() {
        users(AdminServiceGrpc.getCreateTopicsMethod())
                .filtersRequest(PerItemAclChecks::createTopics)
                .changesMetadata((image, request) -> request.getTopicsList().stream()
                        .mapToInt(topic -> ControllerMutationCosts.toCreate(
                                image.topic(topic.getName()),
                                request.getValidateOnly() ? 1 : topic.getPartitionCount()))
                        .sum());
        users(AdminServiceGrpc.getDeleteTopicsMethod())
                .filtersRequest(PerItemAclChecks::deleteTopics)
                .changesMetadata((image, request) -> request.getNamesList().stream()
                        .mapToInt(name -> ControllerMutationCosts.toDelete(image.topic(name)))
                        .sum());
        users(AdminServiceGrpc.getAddPartitionsMethod())
                .onTopic(ALTER, AddPartitionsRequest::getTopic)
                .changesMetadata((image, request) ->
                        ControllerMutationCosts.toGrow(image.topic(request.getTopic()), request.getPartitionCount()));
        users(AdminServiceGrpc.getAlterTopicMethod())
                .onTopic(ALTER_CONFIGS, AlterTopicRequest::getTopic)
                .changesMetadata();
        users(AdminServiceGrpc.getDeleteRecordsMethod()).filtersRequest(PerItemAclChecks::deleteRecords);
        users(AdminServiceGrpc.getDescribeQuorumMethod()).onCluster(DESCRIBE);
        users(AdminServiceGrpc.getDescribeFencingMethod()).onCluster(DESCRIBE);
        users(AdminServiceGrpc.getElectLeadersMethod()).onCluster(ALTER).changesMetadata();
        users(AdminServiceGrpc.getReassignPartitionsMethod()).onCluster(ALTER).changesMetadata();
        users(BalanceServiceGrpc.getDescribeBalanceMethod())
                .exemptFromConnectionLimits()
                .onCluster(DESCRIBE);
        users(BalanceServiceGrpc.getRebalanceClusterMethod()).onCluster(ALTER);
        users(BalanceServiceGrpc.getSetMaintenanceMethod()).onCluster(ALTER);
        users(BalanceServiceGrpc.getRetireBrokerMethod()).onCluster(ALTER);
        users(AdminServiceGrpc.getDrainBrokerMethod()).onCluster(ALTER);
        users(AdminServiceGrpc.getUndrainBrokerMethod()).onCluster(ALTER);
        users(AdminServiceGrpc.getForgetBrokerMethod()).onCluster(ALTER);
        users(AdminServiceGrpc.getAddVoterMethod()).onCluster(ALTER);
        users(AdminServiceGrpc.getRemoveVoterMethod()).onCluster(ALTER);
        users(AdminServiceGrpc.getTransferMetadataLeadershipMethod()).onCluster(ALTER);
        users(LogDirectoryServiceGrpc.getDescribeLogDirectoriesMethod()).onCluster(DESCRIBE);
        users(LogDirectoryServiceGrpc.getMoveReplicaMethod()).onCluster(ALTER);
    }

    private void operations() {
        users(OperationsServiceGrpc.getListEventsMethod()).onCluster(DESCRIBE);
        users(OperationsServiceGrpc.getListProblemsMethod()).onCluster(DESCRIBE);
        users(DiagnosticsServiceGrpc.getListClientsMethod())
                .exemptFromConnectionLimits()
                .onCluster(DESCRIBE);
        users(DiagnosticsServiceGrpc.getDescribeHealthMethod())
                .exemptFromConnectionLimits()
                .checks((call, request) -> {
                    if (!request.getTopicsOnly()) {
                        call.require(DESCRIBE, Resource.CLUSTER, request);
                    }
                })
                .filtersResponse(ResponseAclFilters::health);
        users(DiagnosticsServiceGrpc.getDiagnoseBrokerMethod())
                .onCluster(DESCRIBE)
                .onCluster(DESCRIBE_CONFIGS);
        users(ClusterProbeServiceGrpc.getDescribeRestListenerMethod()).onCluster(DESCRIBE);
        users(ClusterProbeServiceGrpc.getHoldProbeTopicMethod())
                .onCluster(DESCRIBE)
                .onTopic(WRITE, request -> ProbeTopicNames.PREFIX)
                .onTopic(READ, request -> ProbeTopicNames.PREFIX)
                .changesMetadata();
        users(OperationsServiceGrpc.getDescribeLoadMethod()).filtersResponse(ResponseAclFilters::load);
        // The service itself leaves out what the caller may not see.
        users(HistoryServiceGrpc.getDescribeHistoryMethod());
        users(HistoryServiceGrpc.getListLagsMethod());
        users(OperationsServiceGrpc.getDescribeTopicSettingsMethod());
        users(OperationsServiceGrpc.getDescribeSettingsMethod())
                .exemptFromConnectionLimits()
                .checks((call, request) -> call.require(
                        DESCRIBE_CONFIGS,
                        request.hasBrokerId() ? Resource.CLUSTER : Resource.topic(request.getTopic())));
        users(OperationsServiceGrpc.getAlterBrokerSettingsMethod())
                .exemptFromConnectionLimits()
                .onCluster(ALTER_CONFIGS)
                .changesMetadata();
        users(OperationsServiceGrpc.getListPolicyViolationsMethod()).filtersResponse(ResponseAclFilters::violations);
        users(OperationsServiceGrpc.getUpgradeMetadataMethod()).onCluster(ALTER);
        users(OperationsServiceGrpc.getGiveUpRangeMethod()).checks((call, request) -> {
            if (InternalTopic.named(request.getTopic()).isPresent()) {
                call.require(ALTER, Resource.CLUSTER, request);
            } else {
                call.require(DELETE, Resource.topic(request.getTopic()), request);
            }
        });
        // A backup has the hashes of all passwords.
        users(OperationsServiceGrpc.getSaveMetadataMethod()).onCluster(ALTER_ACCESS);
        users(SecurityServiceGrpc.getAlterAccessMethod())
                .checks((call, request) -> Stream.concat(
                                request.getPutList().stream(), request.getRemoveList().stream())
                        .map(item -> item.hasQuota() ? ALTER_CONFIGS : ALTER_ACCESS)
                        .distinct()
                        .forEach(operation -> call.require(operation, Resource.CLUSTER)));
        users(SecurityServiceGrpc.getDescribeAccessMethod())
                .exemptFromConnectionLimits()
                .onCluster(DESCRIBE)
                .filtersResponse(ResponseAclFilters::access);
        users(SecurityServiceGrpc.getExplainAccessMethod()).checks((call, request) -> {
            if (!SecurityServiceApi.isAbout(call.caller().identity(), request)) {
                call.require(DESCRIBE, Resource.CLUSTER);
            }
        });
        users(SecurityServiceGrpc.getDescribeSecurityMethod()).onCluster(DESCRIBE);
    }

    private void betweenBrokers() {
        brokers(ControllerServiceGrpc.getSessionMethod()).checks((call, request) -> {
            if (request.hasRegister()) {
                requireBroker(call.caller(), request.getRegister().getBrokerId());
            }
        });
        brokers(ControllerServiceGrpc.getSubmitMethod());
        brokers(ControllerServiceGrpc.getBarrierMethod());
        brokers(ControllerServiceGrpc.getAwaitMetadataMethod());
        brokers(ControllerServiceGrpc.getFindControllerMethod());
        brokers(ControllerServiceGrpc.getProbeMethod());
        brokers(ControllerServiceGrpc.getDescribeVoterMethod());
        brokers(BalanceServiceGrpc.getReportDisksMethod());
        brokers(SecurityServiceGrpc.getUseConsoleSessionMethod());
        brokers(QuorumServiceGrpc.getChangeVotersMethod());
        brokers(QuorumServiceGrpc.getPrepareVoterMethod());
        brokers(TransactionPeerServiceGrpc.getConsultMethod());
        brokers(ReplicationServiceGrpc.getVerifyReplicaMethod());
        brokers(ReplicationServiceGrpc.getReplicateMethod()).checks((call, request) -> {
            if (request.hasHello()) {
                requireBroker(call.caller(), request.getHello().getBrokerId());
            }
        });
    }

    private static void requireBroker(Caller caller, int id) {
        if (!caller.identity().isBroker(id)) {
            RpcAccessRule.refuse(
                    caller,
                    "speaks for broker " + id + " with the certificate of "
                            + caller.identity().name());
        }
    }

    /** Lets signed-in users call the method, and returns its rule for further checks. */
    public <Q, R> RpcAccessRule<Q, R> users(MethodDescriptor<Q, R> method) {
        return add(method, new RpcAccessRule<>(RpcAccessRule.Audience.SIGNED_IN));
    }

    /** Lets only brokers call the method. */
    public <Q, R> RpcAccessRule<Q, R> brokers(MethodDescriptor<Q, R> method) {
        return add(method, new RpcAccessRule<>(RpcAccessRule.Audience.BROKERS));
    }

    private <Q, R> RpcAccessRule<Q, R> add(MethodDescriptor<Q, R> method, RpcAccessRule<Q, R> rule) {
        if (rules.putIfAbsent(method.getFullMethodName(), rule) != null) {
            throw new IllegalArgumentException(method.getFullMethodName() + " has two access rules");
        }
        return rule;
    }
}
