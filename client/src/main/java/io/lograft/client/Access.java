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
 * Users, rights and quotas. Methods block and throw as those of {@link Admin} do.
 *
 * <pre>{@code
 * Access access = cluster.admin().access();
 * access.setPassword("alice", password);
 * access.put(AccessRule.allow("alice", Operation.READ, "topic:orders"), new RoleMember("viewer", "alice"));
 * }</pre>
 */
public final class Access {
    /**
     * Why a user may do something, or not.
     *
     * @param isEnforced false where the broker lets in requests that the rules deny
     * @param nearMisses rules that would change the answer but for one difference
     */
    public record Explanation(boolean isAllowed, boolean isEnforced, String reason, List<String> nearMisses) {}

    /**
     * How a broker is secured.
     *
     * @param mode open, optional or required
     * @param note a warning for the operator; empty for none
     * @param anonymousHosts clients that were served without an identity in the last ten seconds, in the mode optional
     * @param plaintextClients clients that are signed in without TLS, or were so in the last hour
     */
    public record Protection(
            int brokerId,
            String mode,
            Optional<Instant> certificateExpiry,
            String note,
            List<String> anonymousHosts,
            List<ClientWithoutTls> plaintextClients) {
        /** Of a broker at which nobody signs in without TLS. */
        public Protection(
                int brokerId,
                String mode,
                Optional<Instant> certificateExpiry,
                String note,
                List<String> anonymousHosts) {
            this(brokerId, mode, certificateExpiry, note, anonymousHosts, List.of());
        }
    }

    /**
     * A Kafka client that signs in by {@code SASL_PLAINTEXT}.
     *
     * @param host its IP address
     * @param connections those that are open now
     */
    public record ClientWithoutTls(String user, String host, int connections) {}

    private final AdminCalls calls;

    Access(AdminCalls calls) {
        this.calls = calls;
    }

    /** Everything that is stored; passwords without their secrets. */
    public List<AccessEntry> entries() {
        return AccessItems.entries(
                calls.ask(SecurityServiceGrpc.getDescribeAccessMethod(), DescribeAccessRequest.getDefaultInstance())
                        .getItemsList());
    }

    /** Stores entries, each in the place of the one with its key. */
    public void put(AccessEntry... entries) {
        alter(List.of(entries), List.of());
    }

    /** Removes those of the entries that exist. */
    public void remove(AccessEntry... entries) {
        alter(List.of(), List.of(entries));
    }

    /** Removes and then stores, all or nothing. */
    public void alter(Collection<? extends AccessEntry> put, Collection<? extends AccessEntry> remove) {
        calls.ask(SecurityServiceGrpc.getAlterAccessMethod(), AccessItems.change(put, remove));
    }

    /** Makes a user, or changes their password, for every way to sign in by one. Only its hashes leave this process. */
    public void setPassword(String user, String password) {
        if (password.isEmpty()) {
            throw new IllegalArgumentException("the password is empty");
        }
        alter(StoredPassword.ofEachMechanism(user, password), List.of());
    }

    /**
     * Asks what a broker would decide.
     *
     * @param host the user's IP address; empty for that of this client
     */
    public Explanation explain(String user, Operation operation, Resource resource, String host) {
        ExplainAccessResponse answer = explainAccess(user, operation, resource, host);
        return new Explanation(
                answer.getAllowed(), answer.getEnforced(), answer.getReason(), List.copyOf(answer.getNearMissesList()));
    }

    /**
     * Returns whether the user is among {@code super.users}, and not blocked. A broker up to 0.5.0 does not report
     * that, so there every user who may alter the cluster counts as one.
     */
    public boolean isSuperUser(String user) {
        ExplainAccessResponse response = explainAccess(user, Operation.ALTER, Resource.CLUSTER, "");
        return response.hasSuperUser() ? response.getSuperUser() : response.getAllowed();
    }

    private ExplainAccessResponse explainAccess(String user, Operation operation, Resource resource, String host) {
        return calls.ask(
                SecurityServiceGrpc.getExplainAccessMethod(),
                ExplainAccessRequest.newBuilder()
                        .setUser(user)
                        .setOperation(operation.word())
                        .setResource(resource.toString())
                        .setHost(host)
                        .build());
    }

    /** The security state of each live broker that answers. */
    public List<Protection> protection() {
        return calls
                .ask(SecurityServiceGrpc.getDescribeSecurityMethod(), DescribeSecurityRequest.getDefaultInstance())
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
