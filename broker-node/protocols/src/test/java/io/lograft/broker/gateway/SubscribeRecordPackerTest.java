package io.lograft.broker.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.lograft.client.ConsumedRecords;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.Header;
import io.lograft.proto.v1.PackedRecords;
import io.lograft.record.RecordHeader;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The tests of the Python and Node.js packages unpack the same bytes. */
final class SubscribeRecordPackerTest {
    @Test
    void absentAndEmptyFieldsDifferAndEachPartitionHasItsRun() {
        RecordHeader trace = new RecordHeader("trace", text("7"));
        RecordHeader flag = new RecordHeader("flag", null);
        long timeMs = (1L << 40) + 3;

        PackedRecords packed = SubscribeRecordPacker.pack(List.of(
                ConsumedRecords.of(new TopicPartition("orders", 0), 5, timeMs, text("k"), text("one"), trace),
                ConsumedRecords.of(new TopicPartition("orders", 0), (1L << 32) + (1L << 31), -1, text(""), null),
                ConsumedRecords.of(new TopicPartition("orders", 1), 0, timeMs, null, text(""), flag, trace),
                ConsumedRecords.of(new TopicPartition("returns", 1), 9, timeMs, null, text("two"))));

        assertThat(packed.getRunsList())
                .extracting(PackedRecords.Run::getTopic, PackedRecords.Run::getPartition, PackedRecords.Run::getCount)
                .containsExactly(tuple("orders", 0, 2), tuple("orders", 1, 1), tuple("returns", 1, 1));
        assertThat(HexFormat.of().formatHex(packed.getEntries().toByteArray())).isEqualTo("""
                0500000000000000 0300000000010000 01000000 03000000 01000000
                0000008001000000 ffffffffffffffff 00000000 ffffffff 00000000
                0000000000000000 0300000000010000 ffffffff 00000000 02000000
                0900000000000000 0300000000010000 ffffffff 03000000 00000000
                """.replaceAll("\\s", ""));
        assertThat(packed.getContents().toStringUtf8()).isEqualTo("konetwo");
        assertThat(packed.getHeadersList())
                .extracting(
                        Header::getKey,
                        each -> each.hasValue() ? each.getValue().toStringUtf8() : null)
                .containsExactly(tuple("trace", "7"), tuple("flag", null), tuple("trace", "7"));
    }

    private static byte[] text(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
