package io.lograft.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The quorum was founded on the hosts a, b and c. Voter 3 was replaced, and is on host d. */
class VoterAddressOverridesTest {
    private static final List<Voter> FOUNDERS = addresses("a b c").stream()
            .map(address -> new Voter(address, "0".repeat(12)))
            .toList();
    private static final List<Voter> MEMBERS =
            List.of(FOUNDERS.get(0), FOUNDERS.get(1), Voter.parse("3@d:7401#" + "1".repeat(12)));

    @ParameterizedTest
    @CsvSource({
        "a b c, a b d",
        "a b e, a b d",
        "a y c, a y d",
        "x y z, x y z",
        "b a c, b a d",
        "a b c;a b z;a b z, a b z",
        "x y z;a b d, a b d"
    })
    void onlyAnEditedEntryMovesItsVoter(String starts, String expected) {
        assertThat(after(starts)).isEqualTo(addresses(expected));
    }

    @Test
    void twoVotersCannotShareAnAddress() {
        assertThatThrownBy(() -> after("a d c")).hasMessageContaining("the address of another");
    }

    private static List<VoterAddress> after(String starts) {
        VoterAddressOverrides places = VoterAddressOverrides.UNKNOWN;
        for (String hosts : starts.split(";", -1)) {
            places = places.after(
                    new QuorumConfig(
                            addresses(hosts).getFirst(),
                            addresses(hosts),
                            Path.of("unused"),
                            "",
                            QuorumTimings.several(),
                            QuorumConfig.Limits.STANDARD,
                            Optional.empty()),
                    MEMBERS,
                    FOUNDERS);
        }
        return MEMBERS.stream().map(places::of).map(Voter::address).toList();
    }

    private static List<VoterAddress> addresses(String hosts) {
        return VoterAddress.parseList(hosts.replaceFirst("(.) (.) (.)", "1@$1:7401,2@$2:7401,3@$3:7401"));
    }
}
