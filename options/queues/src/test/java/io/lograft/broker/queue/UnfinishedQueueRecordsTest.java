package io.lograft.broker.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.lograft.broker.queue.UnfinishedQueueRecords.Entry;
import io.lograft.model.OffsetGaps;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class UnfinishedQueueRecordsTest {
    private static final int END = 40;

    private static List<Long> offsetsOf(UnfinishedQueueRecords unfinished) {
        return LongStream.concat(
                        unfinished.entries().stream().mapToLong(Entry::offset),
                        LongStream.range(unfinished.next(), END))
                .boxed()
                .toList();
    }

    @Test
    void noUnfinishedRecordIsLeftOutAndBeyondTheLimitAllAreRepeated() {
        Random random = new Random(1);
        for (int run = 0; run < 2_000; run++) {
            int next = random.nextInt(END);
            int entriesMax = random.nextInt(12);
            List<Entry> entries = LongStream.range(0, next)
                    .filter(offset -> random.nextInt(3) == 0)
                    .mapToObj(offset -> new Entry(offset, random.nextLong(), random.nextLong(1L << 42)))
                    .toList();
            long repeatedFrom =
                    entries.size() > entriesMax ? entries.get(entriesMax).offset() : next;
            List<Long> expected = LongStream.range(0, END)
                    .filter(offset ->
                            offset >= repeatedFrom || entries.stream().anyMatch(entry -> entry.offset() == offset))
                    .boxed()
                    .toList();

            UnfinishedQueueRecords state = UnfinishedQueueRecords.of(entries, next, entriesMax);

            assertThat(offsetsOf(state)).isEqualTo(expected);
            assertThat(entries).containsAll(state.entries());
            assertThat(UnfinishedQueueRecords.decode(state.startOffset(), state.encode()))
                    .isEqualTo(state);
            long cut = random.nextInt(END);
            assertThat(offsetsOf(state.from(cut)))
                    .isEqualTo(expected.stream().filter(offset -> offset >= cut).toList());
            assertThat(offsetsOf(state.upTo(cut)))
                    .isEqualTo(LongStream.range(0, END)
                            .filter(offset -> offset >= cut || expected.contains(offset))
                            .boxed()
                            .toList());
            assertThat(state.countBelow(cut, OffsetGaps.NONE))
                    .isEqualTo(expected.stream().filter(offset -> offset < cut).count());
        }
    }

    @Test
    void malformedBytesAreRefused() {
        byte[] good = UnfinishedQueueRecords.of(List.of(new Entry(3, 0, 0), new Entry(5, 0, 0)), 9, 2)
                .encode();
        byte[] repeated = good.clone();
        repeated[4] = 0;
        byte[] endsEarly = good.clone();
        endsEarly[0] = 1;

        for (byte[] bad :
                List.of(Arrays.copyOf(good, good.length - 1), repeated, endsEarly, new byte[] {5}, new byte[1 << 20])) {
            assertThatIllegalArgumentException().isThrownBy(() -> UnfinishedQueueRecords.decode(3, bad));
        }
        assertThatIllegalArgumentException().isThrownBy(() -> UnfinishedQueueRecords.decode(-1, good));
        assertThatIllegalArgumentException().isThrownBy(() -> UnfinishedQueueRecords.decode(Long.MAX_VALUE - 3, good));
    }
}
