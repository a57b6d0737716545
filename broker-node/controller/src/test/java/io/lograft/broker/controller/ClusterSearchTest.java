package io.lograft.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.controller.ClusterSearch.Finding;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.metadata.ratis.VoterSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The first of three addresses has an empty disk. */
final class ClusterSearchTest {
    private static final List<VoterAddress> PLACES =
            VoterAddress.parseList("1@a:9093/7400,2@b:9093/7400,3@c:9093/7400");
    private static final Finding SILENT = new Finding.Unsure(new TreeSet<>(Set.of("b:7400")));

    private record Others(Map<String, Finding> answers, Set<String> openRaftPorts) implements ClusterSearch.Questions {
        @Override
        public Finding askBroker(VoterAddress place) {
            return answers.getOrDefault(place.host(), new Finding.None());
        }

        @Override
        public boolean mayHaveVoter(VoterAddress place) {
            return openRaftPorts.contains(place.host());
        }
    }

    @Test
    void oneBrokerThatKnowsTheClusterIsEnough() {
        Finding known = knows("2@b:9093/7410");
        assertThat(look(Map.of("b", SILENT, "c", known), Set.of("b"))).isEqualTo(known);
    }

    @Test
    void aSilentBrokerOrAnOpenRaftPortMayBeACluster() {
        assertThat(look(Map.of("b", SILENT), Set.of())).isEqualTo(SILENT);
        assertThat(look(Map.of(), Set.of("c"))).isEqualTo(new Finding.Unsure(new TreeSet<>(Set.of("c:9093"))));
    }

    @Test
    void itselfAndTheBrokersOfAnotherClusterAreNone() {
        assertThat(look(Map.of("a", SILENT, "c", knows("1@c:7401/7400")), Set.of("a")))
                .isEqualTo(new Finding.None());
    }

    @Test
    void onlyAnotherNewBrokerShowsThatTheClusterIsNew() {
        Finding fresh = new Finding.Fresh();
        assertThat(look(Map.of(), Set.of())).isEqualTo(new Finding.None());
        assertThat(look(Map.of("c", fresh), Set.of())).isEqualTo(fresh);
        assertThat(look(Map.of("b", SILENT, "c", fresh), Set.of())).isEqualTo(SILENT);
    }

    private static Finding knows(String voter) {
        return new Finding.Found(VoterSet.parse(7, List.of(voter + "#0123456789ab")));
    }

    private static Finding look(Map<String, Finding> answers, Set<String> openRaftPorts) {
        return new ClusterSearch(PLACES.getFirst(), PLACES, new Others(answers, openRaftPorts)).look();
    }
}
