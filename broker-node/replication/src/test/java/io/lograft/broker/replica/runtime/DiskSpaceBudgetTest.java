package io.lograft.broker.replica.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class DiskSpaceBudgetTest {
    @Test
    void theReserveIsKeptFreeOfRecordsOnly() {
        DiskSpaceBudget small = new DiskSpaceBudget();
        assertThat(small.measured(1_000, 20_000)).isTrue();
        assertThat(small.take(1)).isFalse();
        assertThat(small.measured(1_200, 20_000))
                .as("a little more is not enough")
                .isFalse();
        assertThat(small.take(1)).isFalse();
        assertThat(small.measured(1_300, 20_000)).isTrue();
        assertThat(small.take(300)).isTrue();
        assertThat(small.take(1)).isFalse();
        assertThat(DiskSpaceBudget.reserveBytes(1L << 40)).isEqualTo(64L << 20);
    }

    @Test
    void aCompactionOnAFullDiskLeavesRoomForTheEndsOfTransactions() {
        DiskSpaceBudget diskBudget = new DiskSpaceBudget();
        diskBudget.measured(10_000, 20_000);
        assertThat(diskBudget.takeForCompaction(5_000)).isTrue();

        diskBudget.measured(1_000, 20_000);
        assertThat(diskBudget.takeForCompaction(250)).isTrue();
        assertThat(diskBudget.takeForCompaction(1)).isFalse();
        assertThat(diskBudget.takeFromHalfOfReserve(250)).isTrue();
    }

    @Test
    void exhaustingAQuarterOfTheReserveLeavesTheRestOfItsHalf() {
        DiskSpaceBudget diskBudget = new DiskSpaceBudget();
        diskBudget.measured(1_000, 20_000);
        assertThat(diskBudget.takeFromQuarterOfReserve(250)).isTrue();
        assertThat(diskBudget.takeFromQuarterOfReserve(1)).isFalse();
        assertThat(diskBudget.takeFromHalfOfReserve(250)).isTrue();
        assertThat(diskBudget.takeFromHalfOfReserve(1)).isFalse();
    }

    @Test
    void anAppendThatHasNoRoomMakesTheDiskCountAsFullUntilThereIsSome() {
        DiskSpaceBudget diskBudget = new DiskSpaceBudget();
        assertThat(diskBudget.measured(1_010, 20_000)).isFalse();
        assertThat(diskBudget.take(11)).isFalse();
        assertThat(diskBudget.isFull()).isTrue();
        assertThat(diskBudget.take(1)).as("whatever its size").isFalse();
        assertThat(diskBudget.measured(1_010, 20_000)).as("this is news").isTrue();
        assertThat(diskBudget.isFull()).as("so little is not room again").isTrue();
        assertThat(diskBudget.measured(1_300, 20_000)).isTrue();
        assertThat(diskBudget.take(11)).isTrue();
    }
}
