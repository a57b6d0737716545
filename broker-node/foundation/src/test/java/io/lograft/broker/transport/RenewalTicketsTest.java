package io.lograft.broker.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Context;
import io.grpc.Metadata;
import io.lograft.access.StoredPassword;
import io.lograft.broker.access.CallCredential;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.TestAccess;
import io.lograft.broker.access.TokenGroups;
import io.lograft.model.BrokerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RenewalTicketsTest {
    private final TestAccess access = new TestAccess(SecurityMode.OPTIONAL);
    private final RenewalTickets tickets = new RenewalTickets(new BrokerId(1));
    private final List<CallCredential> offered = new ArrayList<>();

    @Test
    void onlyTheTicketsOfOpenStreamsCount() throws Exception {
        String open = tickets.issue(offered::add);
        String ended = tickets.issue(offered::add);
        tickets.revoke(ended);

        renew(TestAccess.withToken("alice"), open, open, ended, "", "2.ff", "9999999999.ff", "1.ü");

        assertThat(offered).containsExactly(CallCredential.of(TestAccess.withToken("alice")));
    }

    @Test
    void aTokenThatHasExpiredAtThisBrokerIsNotOffered() {
        String ticket = tickets.issue(offered::add);

        assertThatThrownBy(() -> renew(CallerIdentity.ofToken("alice", TokenGroups.NONE, "10.0.0.1", 1), ticket))
                .hasMessageContaining("expired");

        assertThat(offered).isEmpty();
    }

    @Test
    void aForwardedPasswordMustBeKnownAtTheStreamsBroker() {
        List<StoredPassword> current = StoredPassword.ofEachMechanism("alice", "new");
        CallCredential credential = CallCredential.of(CallerIdentity.of(current.getLast(), "10.0.0.1"));
        Metadata headers = new Metadata();
        CredentialTermHeader.write(credential, headers);
        CallerIdentity named = CallerIdentity.parse(credential.identity().text());

        assertThat(read(headers, named, current)).isEqualTo(credential);
        assertThatThrownBy(() -> read(headers, named, StoredPassword.ofEachMechanism("alice", "old")))
                .hasMessageContaining("does not know this password");
        assertThat(read(new Metadata(), named, current).isDelegated()).isTrue();
    }

    private static CallCredential read(Metadata headers, CallerIdentity user, List<StoredPassword> passwords) {
        return CredentialTermHeader.read(headers, user, name -> passwords, chain -> {
            throw new AssertionError("there is no certificate");
        });
    }

    private void renew(CallerIdentity who, String... shown) throws Exception {
        GrpcCallerContext.with(Context.ROOT, Caller.uncounted(access.authorizer, who, "", "RenewCredentials", false))
                .call(() -> tickets.renewerWith(broker -> Optional.empty()).renew(List.of(shown)))
                .join();
    }
}
