package io.lograft.broker.api.mirror;

import static io.lograft.access.Operation.ALTER;
import static io.lograft.access.Operation.ALTER_ACCESS;
import static io.lograft.access.Operation.DESCRIBE;

import io.lograft.access.Resource;
import io.lograft.broker.api.access.RpcAccessRules;
import io.lograft.proto.v1.MirrorServiceGrpc;

/** The permissions and quotas of the gRPC methods for mirrors. */
public final class MirrorAccessRules {
    private MirrorAccessRules() {}

    public static void addTo(RpcAccessRules rules) {
        rules.users(MirrorServiceGrpc.getCreateMirrorMethod())
                .onCluster(ALTER)
                .checks((call, request) -> {
                    if (request.getAcls() || request.getUsers()) {
                        call.require(ALTER_ACCESS, Resource.CLUSTER);
                    }
                })
                .changesMetadata();
        rules.users(MirrorServiceGrpc.getDescribeMirrorsMethod()).onCluster(DESCRIBE);
        rules.users(MirrorServiceGrpc.getAlterMirrorMethod())
                .onCluster(ALTER)
                .checks((call, request) -> {
                    if (request.hasAccess()) {
                        call.require(ALTER_ACCESS, Resource.CLUSTER);
                    }
                })
                .changesMetadata();
        rules.users(MirrorServiceGrpc.getEndMirrorMethod()).onCluster(ALTER).changesMetadata();
        // These two read the source with the mirror's credentials.
        rules.users(MirrorServiceGrpc.getVerifyMirrorMethod()).onCluster(ALTER);
        rules.users(MirrorServiceGrpc.getCheckMirrorMethod()).onCluster(ALTER);
        rules.brokers(MirrorServiceGrpc.getReportCopiesMethod());
    }
}
