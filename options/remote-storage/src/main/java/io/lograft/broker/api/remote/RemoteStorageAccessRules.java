package io.lograft.broker.api.remote;

import static io.lograft.access.Operation.ALTER;
import static io.lograft.access.Operation.ALTER_ACCESS;
import static io.lograft.access.Operation.ALTER_CONFIGS;
import static io.lograft.access.Operation.DELETE;
import static io.lograft.access.Operation.DESCRIBE;
import static io.lograft.access.Operation.READ;
import static io.lograft.access.Operation.WRITE;

import io.lograft.access.Resource;
import io.lograft.broker.api.access.RpcAccessRules;
import io.lograft.proto.v1.BackupServiceGrpc;
import io.lograft.proto.v1.RemoteStorageServiceGrpc;
import io.lograft.proto.v1.RestoreClusterRequest;
import io.lograft.proto.v1.RestoreServiceGrpc;
import java.util.stream.Stream;

/** The permissions and quotas of the gRPC methods for remote storage, backups and restores. */
public final class RemoteStorageAccessRules {
    private RemoteStorageAccessRules() {}

    public static void addTo(RpcAccessRules rules) {
        storage(rules);
        restores(rules);
    }

    private static void storage(RpcAccessRules rules) {
        rules.users(RemoteStorageServiceGrpc.getDescribeStorageMethod()).onCluster(DESCRIBE);
        // Both send requests to the store with the brokers' credentials, which may cost money.
        rules.users(RemoteStorageServiceGrpc.getCheckStorageMethod()).onCluster(ALTER);
        rules.users(RemoteStorageServiceGrpc.getVerifyStorageMethod()).onCluster(ALTER);
        rules.brokers(RemoteStorageServiceGrpc.getProbeStorageMethod());
        rules.users(BackupServiceGrpc.getTakeRestorePointMethod()).onCluster(ALTER);
        rules.brokers(BackupServiceGrpc.getReadPointPartsMethod());
    }

    private static void restores(RpcAccessRules rules) {
        // The permission to create a topic must not reveal deleted records.
        rules.users(RestoreServiceGrpc.getRestoreTopicMethod())
                .checks((call, request) -> {
                    call.require(ALTER, Resource.CLUSTER, request);
                    if (!request.getNewName().isEmpty()) {
                        // Under a new name the records leave the protection of their ACLs.
                        call.require(READ, Resource.topic(request.getName()), request);
                        call.require(WRITE, Resource.topic(request.getNewName()), request);
                    }
                })
                .changesMetadata();
        rules.users(RestoreServiceGrpc.getFindDeletedTopicMethod()).onCluster(DESCRIBE);
        rules.users(RestoreServiceGrpc.getDescribeRestoreMethod()).onCluster(DESCRIBE);
        // The permission to delete a topic must not be enough to make the deletion irreversible.
        rules.users(RestoreServiceGrpc.getPurgeTopicMethod())
                .checks((call, request) -> {
                    call.require(ALTER, Resource.CLUSTER, request);
                    call.require(DELETE, Resource.topic(request.getName()), request);
                })
                .changesMetadata();
        rules.users(RestoreServiceGrpc.getRestoreClusterMethod())
                .checks((call, request) -> {
                    // A wrong URL may have credentials in it, which must not reach the audit log.
                    RestoreClusterRequest shown = request.toBuilder().clearUrl().build();
                    Stream.of(ALTER, ALTER_ACCESS, ALTER_CONFIGS)
                            .forEach(operation -> call.require(operation, Resource.CLUSTER, shown));
                })
                .changesMetadata();
    }
}
