package io.lograft.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.controller.BootstrapClusterFinder.Result;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.metadata.ratis.VoterSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The first of three addresses has an empty disk. */
final class BootstrapClusterFinderTest {
    private static final List<VoterAddress> PLACES =
            VoterAddress.parseList("1@a:9093/7400,2@b:9093/7400,3@c:9093/7400");
    private static final Result SILENT = new Result.Unsure(new TreeSet<>(Set.of("b:7400")));

    private record Others(Map<String, Result> answers, Set<String> openRaftPorts)
            implements BootstrapClusterFinder.Prober {
        @Override
        public Result queryBroker(VoterAddress place) {
            return answers.getOrDefault(place.host(), new Result.None());
        }

        @Override
        public boolean mayHaveVoter(VoterAddress place) {
            return openRaftPorts.contains(place.host());
        }
    }

    @Test
    void oneBrokerThatKnowsTheClusterIsEnough() {
        Result known = knows("2@b:9093/7410");
        assertThat(look(Map.of("b", SILENT, "c", known), Set.of("b"))).isEqualTo(known);
    }

    @Test
    void aSilentBrokerOrAnOpenRaftPortMayBeACluster() {
        assertThat(look(Map.of("b", SILENT), Set.of())).isEqualTo(SILENT);
        assertThat(look(Map.of(), Set.of("c"))).isEqualTo(new Result.Unsure(new TreeSet<>(Set.of("c:9093"))));
    }

    @Test
    void itselfAndTheBrokersOfAnotherClusterAreNone() {
        assertThat(look(Map.of("a", SILENT, "c", knows("1@c:7401/7400")), Set.of("a")))
                .isEqualTo(new Result.None());
    }

    @Test
    void onlyAnotherNewBrokerShowsThatTheClusterIsNew() {
        Result fresh = new Result.Fresh();
        assertThat(look(Map.of(), Set.of())).isEqualTo(new Result.None());
        assertThat(look(Map.of("c", fresh), Set.of())).isEqualTo(fresh);
        assertThat(look(Map.of("b", SILENT, "c", fresh), Set.of())).isEqualTo(SILENT);
    }

    private static Result knows(String voter) {
        return new Result.Found(VoterSet.parse(7, List.of(voter + "#0123456789ab")));
    }

    private static Result look(Map<String, Result> answers, Set<String> openRaftPorts) {
        return new BootstrapClusterFinder(PLACES.getFirst(), PLACES, new Others(answers, openRaftPorts)).search();
    }
}
