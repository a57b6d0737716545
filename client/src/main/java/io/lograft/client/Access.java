package io.lograft.client;

import io.lograft.access.AccessEntry;
import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.access.StoredPassword;
import io.lograft.proto.v1.DescribeAccessRequest;
import io.lograft.proto.v1.DescribeSecurityRequest;
import io.lograft.proto.v1.ExplainAccessRequest;
import io.lograft.proto.v1.ExplainAccessResponse;
import io.lograft.proto.v1.SecurityServiceGrpc;
import io.lograft.wire.AccessItems;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Admin API for users, ACLs, roles and quotas. Methods block and throw like those of {@link Admin}.
 *
 * <pre>{@code
 * Access access = cluster.admin().access();
 * access.setPassword("alice", password);
 * access.put(AccessRule.allow("alice", Operation.READ, "topic:orders"), new RoleMember("viewer", "alice"));
 * }</pre>
 */
public final class Access {
    /**
     * An authorization decision and its reason.
     *
     * @param isEnforced false if the broker accepts requests that the ACLs deny
     * @param nearMisses ACLs that would change the decision, but differ from the request in one respect
     * @param roles the user's roles, each as "NAME" or "NAME (through Group:GROUP)"
     */
    public record Explanation(
            boolean isAllowed, boolean isEnforced, String reason, List<String> nearMisses, List<String> roles) {}

    /**
     * The security state of one broker.
     *
     * @param mode open, optional or required
     * @param note a warning for the operator; empty for none
     * @param anonymousHosts clients that were served without an identity in the last ten seconds, in the mode optional
     * @param plaintextClients clients that are authenticated without TLS, or were in the last hour
     */
    public record Protection(
            int brokerId,
            String mode,
            Optional<Instant> certificateExpiry,
            String note,
            List<String> anonymousHosts,
            List<ClientWithoutTls> plaintextClients) {}

    /**
     * A Kafka client that authenticates over {@code SASL_PLAINTEXT}.
     *
     * @param host its IP address
     * @param connections the number of its open connections
     */
    public record ClientWithoutTls(String user, String host, int connections) {}

    private final AdminCalls calls;

    Access(AdminCalls calls) {
        this.calls = calls;
    }

    /** Returns all stored entries, as one broker knows them. Password entries come without their secrets. */
    public List<AccessEntry> entries() {
        return describe(DescribeAccessRequest.getDefaultInstance());
    }

    /**
     * Returns all stored entries, including those that a lagging broker would miss. Use it to compute a change. Unlike
     * {@link #entries}, it fails if the cluster has no controller.
     */
    public List<AccessEntry> currentEntries() {
        return describe(
                DescribeAccessRequest.newBuilder().setRequireCurrent(true).build());
    }

    private List<AccessEntry> describe(DescribeAccessRequest request) {
        return AccessItems.entries(calls.callAndWait(SecurityServiceGrpc.getDescribeAccessMethod(), request)
                .getItemsList());
    }

    /** Stores the entries. Each replaces any entry with the same key. */
    public void put(AccessEntry... entries) {
        alter(List.of(entries), List.of());
    }

    /** Removes the entries, ignoring those that do not exist. */
    public void remove(AccessEntry... entries) {
        alter(List.of(), List.of(entries));
    }

    /** Removes and then stores entries, in one atomic change. */
    public void alter(Collection<? extends AccessEntry> put, Collection<? extends AccessEntry> remove) {
        calls.callAndWait(SecurityServiceGrpc.getAlterAccessMethod(), AccessItems.change(put, remove));
    }

    /**
     * Creates a user or changes their password, for all password mechanisms. Only hashes of the password leave this
     * process.
     */
    public void setPassword(String user, String password) {
        if (password.isEmpty()) {
            throw new IllegalArgumentException("the password is empty");
        }
        alter(StoredPassword.ofEachMechanism(user, password), List.of());
    }

    /**
     * Returns whether a broker would authorize this operation, and why.
     *
     * @param host the user's IP address; empty for that of this client
     */
    public Explanation explain(String user, Operation operation, Resource resource, String host) {
        return explain(user, List.of(), operation, resource, host);
    }

    /**
     * Returns whether a broker would authorize this operation for a token with these groups, and why.
     *
     * @param user empty for a member of the groups who has no ACLs or roles of their own
     * @param groups as the token spells them, without {@code Group:}
     * @param host the user's IP address; empty for that of this client
     */
    public Explanation explain(
            String user, Collection<String> groups, Operation operation, Resource resource, String host) {
        ExplainAccessResponse response = explainAccess(user, groups, operation, resource, host);
        return new Explanation(
                response.getAllowed(),
                response.getEnforced(),
                response.getReason(),
                List.copyOf(response.getNearMissesList()),
                List.copyOf(response.getRolesList()));
    }

    /** Returns whether the user is among {@code super.users}, and not blocked. */
    public boolean isSuperUser(String user) {
        return explainAccess(user, List.of(), Operation.ALTER, Resource.CLUSTER, "")
                .getSuperUser();
    }

    private ExplainAccessResponse explainAccess(
            String user, Collection<String> groups, Operation operation, Resource resource, String host) {
        calls.requireSupportedCluster();
        return calls.callAndWait(
                SecurityServiceGrpc.getExplainAccessMethod(),
                ExplainAccessRequest.newBuilder()
                        .setUser(user)
                        .addAllGroups(groups)
                        .setOperation(operation.word())
                        .setResource(resource.toString())
                        .setHost(host)
                        .build());
    }

    /** Returns the security state of each live broker that responds. */
    public List<Protection> protection() {
        return calls
                .callAndWait(
                        SecurityServiceGrpc.getDescribeSecurityMethod(), DescribeSecurityRequest.getDefaultInstance())
                .getBrokersList()
                .stream()
                .map(broker -> new Protection(
                        broker.getBrokerId(),
                        broker.getMode(),
                        Optional.of(broker.getCertificateExpiresMs())
                                .filter(ms -> ms > 0)
                                .map(Instant::ofEpochMilli),
                        broker.getNote(),
                        List.copyOf(broker.getAnonymousHostsList()),
                        broker.getPlaintextClientsList().stream()
                                .map(client -> new ClientWithoutTls(
                                        client.getUser(), client.getHost(), client.getConnections()))
                                .toList()))
                .toList();
    }
}
