package io.lograft.broker.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.budget.ConnectionLimitTracker.Closing;
import io.lograft.broker.budget.ConnectionLimitTracker.Counts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ConnectionLimitTrackerTest {
    private static final String HERE = "10.0.0.1";
    private static final String THERE = "10.0.0.2";
    private static final ConnectionLimits ROOM = new ConnectionLimits(100, 40, 10, 50, 20);

    private ConnectionLimitTracker<String> table =
            new ConnectionLimitTracker<>(ConnectionLimitsConfig.DEFAULT, ROOM, HeapAccount.NONE);

    private Optional<Closing<String>> join(String connection, String address, String user) {
        table.arrive(connection, address);
        return table.admitClient(connection, address, new Tenant(user));
    }

    private void fill(String user, int count) {
        for (int i = 0; i < count; i++) {
            assertThat(join(user + i, HERE, user)).isEmpty();
        }
    }

    private void limitAddresses(int max, Map<String, Integer> overrides) {
        table = new ConnectionLimitTracker<>(
                new ConnectionLimitsConfig(10, max, overrides, 1, Duration.ZERO, Duration.ZERO),
                ROOM,
                HeapAccount.NONE);
    }

    @Test
    void strangersPushOutOnlyTheirOwnOldestConnections() {
        table.arrive("slow", THERE);
        for (int i = 0; i < 1_000; i++) {
            assertThat(table.arrive("s" + i, HERE))
                    .extracting(Closing::connection)
                    .isEqualTo(i < 49 ? List.of() : List.of("s" + (i - 49)));
        }
        assertThat(table.admitClient("slow", THERE, new Tenant("alice"))).isEmpty();
        assertThat(join("beside them", HERE, "bob")).isEmpty();
        assertThat(table.counts()).isEqualTo(new Counts(2, 0, 49, 0));
    }

    @Test
    void oneUserGetsAllPlacesButYieldsToAnother() {
        fill("alice", 10);
        assertThat(join("more", HERE, "alice").orElseThrow().connection()).isEqualTo("more");
        for (int i = 0; i < 5; i++) {
            assertThat(join("bob" + i, HERE, "bob").orElseThrow().connection()).isEqualTo("alice" + (9 - i));
        }
        Closing<String> refused = join("bob5", HERE, "bob").orElseThrow();
        assertThat(refused.connection()).isEqualTo("bob5");
        assertThat(refused.limit()).isEqualTo(OverloadLimitName.CONNECTIONS);
        assertThat(table.counts().clients()).isEqualTo(10);
    }

    @Test
    void aClosedConnectionFreesItsPlace() {
        fill("alice", 10);
        table.remove("alice3");
        assertThat(join("again", HERE, "alice")).isEmpty();
    }

    @Test
    void brokersAndProbesGetInWhenClientsAndStrangersHaveTakenAll() {
        fill("alice", 10);
        for (int i = 0; i < 200; i++) {
            table.arrive("s" + i, HERE);
            table.arriveForHttp("h" + i, HERE);
        }
        table.arrive("broker", HERE);
        assertThat(table.admitBroker("broker")).isTrue();
        assertThat(table.arriveForHttp("probe", THERE))
                .extracting(Closing::connection)
                .containsExactly("h180");
        assertThat(table.counts()).isEqualTo(new Counts(10, 1, 49, 20));
    }

    @Test
    void clientsThatClaimToBeBrokersPushOutOnlyEachOther() {
        assertThat(claim("broker", THERE)).isEmpty();
        for (int i = 0; i < 200; i++) {
            assertThat(claim("c" + i, HERE)).isEqualTo(i < 24 ? Optional.empty() : Optional.of("c" + (i - 24)));
        }
        assertThat(claim("broker beside them", HERE)).contains("c176");
        fill("alice", 10);
        assertThat(table.counts()).isEqualTo(new Counts(10, 25, 0, 0));
    }

    /** Returns the connection that gives way. */
    private Optional<String> claim(String connection, String address) {
        table.arrive(connection, address);
        Optional<String> displaced = table.makeRoomForUnverified().map(Closing::connection);
        assertThat(table.admitUnverified(connection, address)).isTrue();
        return displaced;
    }

    @Test
    void carriedConnectionsCountWithAllTheirDescriptors() {
        for (int i = 0; i < 40; i++) {
            table.arriveAsClient("c" + i, HERE);
            table.markProxied("c" + i);
        }
        for (int i = 0; i < 40; i++) {
            table.arrive("s" + i, HERE);
        }
        assertThat(table.counts().unauthenticated()).isEqualTo(100 - 2 * 40);
    }

    @Test
    void anAddressAtItsLimitIsRefusedAtOnceWhereNoBrokerConnects() {
        limitAddresses(2, Map.of(THERE, 0));
        fill("alice", 1);
        assertThat(table.arriveAsClient("second", HERE)).isEmpty();
        assertThat(table.arriveAsClient("third", HERE))
                .containsExactly(new Closing<>(
                        "third",
                        OverloadLimitName.CONNECTIONS_OF_ADDRESS,
                        "address 10.0.0.1 may have 2 connections to this broker"));
        assertThat(table.arriveAsClient("banned", THERE)).hasSize(1);
    }

    @Test
    void aBrokerMayShareAnAddressThatIsAtItsLimit() {
        limitAddresses(2, Map.of());
        fill("alice", 2);
        assertThat(join("third", HERE, "bob").orElseThrow().limit())
                .isEqualTo(OverloadLimitName.CONNECTIONS_OF_ADDRESS);
        for (int i = 0; i < 40; i++) {
            table.arrive("s" + i, HERE);
        }
        assertThat(table.counts().unauthenticated()).isEqualTo(ConnectionLimitTracker.NEW_OF_ADDRESS_MIN);
        table.arrive("broker", HERE);
        assertThat(table.admitBroker("broker")).isTrue();
    }

    @Test
    void theDefaultLimitSuitsTheHeapAndAConfiguredOneMayExceedIt() {
        assertThat(ConnectionLimits.of(1 << 20, 256 << 20, ConnectionLimitsConfig.UNLIMITED)
                        .clientsMax())
                .isEqualTo(4_096);
        assertThat(ConnectionLimits.of(1 << 20, 256 << 20, 9_000).clientsMax()).isEqualTo(9_000);
    }

    @Test
    void acceptingPausesForTheRestOfASecondThatHasHadItsConnections() {
        ConnectionRateLimiter pace = new ConnectionRateLimiter(2);
        assertThat(List.of(pace.pauseMs(0), pace.pauseMs(300), pace.pauseMs(1_000)))
                .containsExactly(0L, 700L, 0L);
    }

    @Test
    void aCrowdedPortPausesOnlyWhileClientsSignIn() {
        assertThat(table.takeAcceptPauseMs()).isZero();
        for (int i = 0; i < 40; i++) {
            table.arrive("c" + i, HERE);
        }
        assertThat(IntStream.generate(table::takeAcceptPauseMs).limit(100).sum())
                .isEqualTo(100);
        table.admitClient("c0", HERE, new Tenant("fleet"));
        assertThat(IntStream.generate(table::takeAcceptPauseMs).limit(100).sum())
                .isEqualTo(20);
    }

    @Test
    void serializersDisplaceNeitherProbesNorEachOther() {
        table = new ConnectionLimitTracker<>(
                ConnectionLimitsConfig.DEFAULT,
                ConnectionLimits.of(15_000, 1 << 30, ConnectionLimitsConfig.UNLIMITED),
                HeapAccount.NONE);
        table.arriveForHttp("probe", HERE);
        for (int i = 0; i < 2_048; i++) {
            assertThat(table.arriveForRegistry("s" + i, HERE)).isEmpty();
        }
        assertThat(table.arriveForRegistry("more", HERE))
                .extracting(Closing::connection)
                .containsExactly("s0");
    }
}
