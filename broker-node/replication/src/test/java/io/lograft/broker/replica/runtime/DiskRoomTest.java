package io.lograft.broker.replica.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class DiskRoomTest {
    @Test
    void theReserveIsKeptFreeOfRecordsOnly() {
        DiskRoom small = new DiskRoom();
        assertThat(small.measured(1_000, 20_000)).isTrue();
        assertThat(small.take(1)).isFalse();
        assertThat(small.measured(1_200, 20_000))
                .as("a little more is not enough")
                .isFalse();
        assertThat(small.take(1)).isFalse();
        assertThat(small.measured(1_300, 20_000)).isTrue();
        assertThat(small.take(300)).isTrue();
        assertThat(small.take(1)).isFalse();
        assertThat(DiskRoom.reserveBytes(1L << 40)).isEqualTo(64L << 20);
    }

    @Test
    void aCompactionOnAFullDiskLeavesRoomForTheEndsOfTransactions() {
        DiskRoom room = new DiskRoom();
        room.measured(10_000, 20_000);
        assertThat(room.takeForCompaction(5_000)).isTrue();

        room.measured(1_000, 20_000);
        assertThat(room.takeForCompaction(250)).isTrue();
        assertThat(room.takeForCompaction(1)).isFalse();
        assertThat(room.takeFromHalfOfReserve(250)).isTrue();
    }

    @Test
    void whatIsRefusedFromTheFirstQuarterOfTheReserveLeavesTheSecond() {
        DiskRoom room = new DiskRoom();
        room.measured(1_000, 20_000);
        assertThat(room.takeFromQuarterOfReserve(250)).isTrue();
        assertThat(room.takeFromQuarterOfReserve(1)).isFalse();
        assertThat(room.takeFromHalfOfReserve(250)).isTrue();
        assertThat(room.takeFromHalfOfReserve(1)).isFalse();
    }

    @Test
    void anAppendThatHasNoRoomMakesTheDiskCountAsFullUntilThereIsSome() {
        DiskRoom room = new DiskRoom();
        assertThat(room.measured(1_010, 20_000)).isFalse();
        assertThat(room.take(11)).isFalse();
        assertThat(room.isShort()).isTrue();
        assertThat(room.take(1)).as("whatever its size").isFalse();
        assertThat(room.measured(1_010, 20_000)).as("this is news").isTrue();
        assertThat(room.isShort()).as("so little is not room again").isTrue();
        assertThat(room.measured(1_300, 20_000)).isTrue();
        assertThat(room.take(11)).isTrue();
    }
}
