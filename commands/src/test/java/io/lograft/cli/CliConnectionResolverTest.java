package io.lograft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.cli.profile.ConnectionProfile;
import io.lograft.cli.profile.ConnectionProfiles;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CliConnectionResolverTest {
    private static final Map<String, ConnectionProfile> PROFILES = Map.of(
            "prod", new ConnectionProfile("prod", "prod:1", Optional.of(Path.of("/prod"))),
            "open", new ConnectionProfile("open", "open:1", Optional.empty()));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # --bootstrap | --security | --profile | address variable | files variable | in use | address | files | options
                  |     |      |       |      |      | localhost:7400 |       |
                  |     |      |       |      | prod | prod:1         | /prod |
                  |     |      |       | /var | prod | prod:1         | /var  |
                  | ''  |      |       | /var | prod | prod:1         |       | --security ''
                  |     |      | var:1 |      | prod | var:1          |       |
            opt:1 |     |      |       |      | prod | opt:1          |       | --bootstrap opt:1
            opt:1 |     |      | var:1 | /var |      | opt:1          | /var  | --bootstrap opt:1
                  |     | open | var:1 | /var | prod | open:1         |       | --profile open
            opt:1 |     | prod | var:1 | /var |      | opt:1          | /prod | --profile prod --bootstrap opt:1
                  | /o  | prod |       |      |      | prod:1         | /o    | --profile prod --security /o
            """)
    void optionsComeBeforeVariablesAndTheProfileInUse(
            String bootstrap,
            String security,
            String profile,
            String addressVariable,
            String filesVariable,
            String inUse,
            String address,
            Path files,
            String options) {
        CliConnectionResolver choice = new CliConnectionResolver(
                Optional.ofNullable(bootstrap),
                Optional.ofNullable(security),
                Optional.ofNullable(profile),
                Map.of("LOGRAFT_BOOTSTRAP", orEmpty(addressVariable), "LOGRAFT_SECURITY", orEmpty(filesVariable)),
                () -> profiles(inUse),
                false);

        assertThat(choice.bootstrap()).isEqualTo(address);
        assertThat(choice.security()).isEqualTo(Optional.ofNullable(files));
        assertThat(choice.options().strip()).isEqualTo(orEmpty(options));
    }

    @Test
    void theAdviceSaysWhereTheAddressCameFrom() {
        assertThat(namingNothing(null).noBrokerAdvice())
                .contains("localhost:7400", "lograft local start", "--bootstrap");
        assertThat(namingNothing("prod").noBrokerAdvice())
                .contains("prod:1, the address of profile prod")
                .doesNotContain("local start");
    }

    @Test
    void aLocalClusterIsNotTheUsualOneWhileAProfileIsInUse() {
        assertThat(namingNothing(null).isDefault("127.0.0.1:7400")).isTrue();
        assertThat(namingNothing("prod").isDefault("127.0.0.1:7400")).isFalse();
    }

    @Test
    void aCommandThatKafkasToolAdvisesNamesEvenTheDefaultAddress() {
        CliConnectionResolver tool = new CliConnectionResolver(
                Optional.of("localhost:7400"),
                Optional.empty(),
                Optional.empty(),
                Map.of(),
                () -> profiles(null),
                true);

        assertThat(tool.options()).isEqualTo(" --bootstrap localhost:7400");
    }

    private static CliConnectionResolver namingNothing(String inUse) {
        return new CliConnectionResolver(
                Optional.empty(), Optional.empty(), Optional.empty(), Map.of(), () -> profiles(inUse), false);
    }

    private static ConnectionProfiles profiles(String inUse) {
        return new ConnectionProfiles(
                new TreeMap<>(PROFILES), Optional.ofNullable(inUse).map(PROFILES::get));
    }

    private static String orEmpty(String text) {
        return text == null ? "" : text;
    }
}
