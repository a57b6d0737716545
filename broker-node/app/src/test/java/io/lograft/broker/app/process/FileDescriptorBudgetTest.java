package io.lograft.broker.app.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.app.config.ConfigException;
import io.lograft.broker.budget.ConnectionLimits;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class FileDescriptorBudgetTest {

    private static int usual(long limit) throws ConfigException {
        return FileDescriptorBudget.filesMax(Optional.empty(), OptionalLong.of(limit));
    }

    @Test
    void halfOfWhatIsLeftForLogsWithinBounds() throws ConfigException {
        assertThat(usual(640)).isEqualTo(128);
        assertThat(usual(1_024)).isEqualTo(256);
        assertThat(usual(4_096)).isEqualTo(1_792);
        assertThat(usual(1L << 20)).isEqualTo(4_096);
        assertThat(FileDescriptorBudget.filesMax(Optional.empty(), OptionalLong.empty()))
                .isEqualTo(4_096);
    }

    @Test
    void logsAndConnectionsTogetherStayBelowTheLimit() throws ConfigException {
        for (long limit : new long[] {640, 1_024, 2_048, 20_000, 1 << 20}) {
            ConnectionLimits limits = ConnectionLimits.of(
                    FileDescriptorBudget.socketsMax(Optional.empty(), OptionalLong.of(limit), 1), 8L << 30, 1_000_000);
            assertThat(usual(limit) + limits.descriptors() + (long) limits.httpMax())
                    .isLessThan(limit - 256);
            assertThat(limits.clientsMax()).isBetween(128, limits.descriptors() - 32);
        }
    }

    @Test
    void aLimitThatIsTooLowIsRefusedWithTheValues() {
        assertThatThrownBy(() -> usual(639))
                .isInstanceOf(ConfigException.class)
                .hasMessage("this process may have 639 files open (ulimit -n), a broker needs 640 at least");
        assertThatThrownBy(() -> FileDescriptorBudget.filesMax(Optional.of(10_000), OptionalLong.of(4_096)))
                .isInstanceOf(ConfigException.class)
                .hasMessage("log.open.files.max=10000 needs a limit of 10512 open files, but this process may have"
                        + " 4096 (ulimit -n); raise that limit, or lower the value to 3584 at most");
    }

    @Test
    void aConfiguredMaximumIsUsedIfItFitsTheLimit() throws ConfigException {
        assertThat(FileDescriptorBudget.filesMax(Optional.of(10_000), OptionalLong.of(10_512)))
                .isEqualTo(10_000);
        assertThat(FileDescriptorBudget.filesMax(Optional.of(64), OptionalLong.of(20_000)))
                .isEqualTo(64);
    }

    @Test
    void networkThreadsTakeDescriptorsFromConnectionsButNeverAll() throws ConfigException {
        assertThat(FileDescriptorBudget.socketsMax(Optional.empty(), OptionalLong.of(1_024), 1))
                .isEqualTo(480);
        assertThat(FileDescriptorBudget.socketsMax(Optional.empty(), OptionalLong.of(1_024), 63))
                .isEqualTo(480 - 3 * 62);
        assertThat(FileDescriptorBudget.socketsMax(Optional.empty(), OptionalLong.of(640), 255))
                .isEqualTo(224);
    }
}
