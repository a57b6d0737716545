package io.lograft.broker.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** How a manifest moves its entries to pages. */
final class RemoteManifestBuilderTest {
    private static final int PAGE_ENTRIES = 4;

    private final RemoteObjectKeys keys = new RemoteObjectKeys("p/", 0);
    private final RemoteManifestBuilder builder = new RemoteManifestBuilder(false, 0, 0);
    private final Map<String, List<RemoteObject>> pages = new HashMap<>();
    private final Random random = new Random(1);

    private void append(int count) {
        for (int i = 0; i < count; i++) {
            long at = builder.endOffset();
            builder.append(
                    new RemoteObject(keys.key(RemoteObjectKeys.OBJECT, at, 0), at, at + 1, 1, 9, 9, 1, 1), List.of());
        }
    }

    private void fold() {
        boolean isDue = builder.isFoldDue(PAGE_ENTRIES);
        var written = builder.fold(
                PAGE_ENTRIES, first -> keys.key(RemoteObjectKeys.PAGE, first.baseOffset(), random.nextLong()));
        written.forEach(page -> pages.put(page.key(), page.entries()));

        assertThat(!written.isEmpty()).isEqualTo(isDue);
        assertThat(builder.isFoldDue(PAGE_ENTRIES)).isFalse();
        assertThat(builder.entries().getLast().isPage()).isFalse();
    }

    private Stream<Long> offsetsOf(RemoteObject entry) {
        return entry.isPage()
                ? pages.get(entry.key()).stream().flatMap(this::offsetsOf)
                : Stream.of(entry.baseOffset());
    }

    @Test
    void theUploadOfAWholeLogIsFoldedAtOnce() {
        append(1_000);
        fold();

        assertThat(builder.entries()).anyMatch(RemoteObject::isPageOfPages);
        assertThat(builder.entries().stream().filter(entry -> !entry.isPage())).hasSize(2 * PAGE_ENTRIES);
    }

    @Test
    void objectsThatAnOlderVersionLeftBeforeAPageAreFoldedToo() {
        append(30);
        List<RemoteObject> newest = builder.entries().subList(25, 29);
        RemoteObject page = RemoteObject.page("p/x.page", newest);
        newest.clear();
        newest.add(page);
        fold();

        assertThat(builder.entries().stream().filter(entry -> !entry.isPage())).hasSize(PAGE_ENTRIES + 1);
    }

    @Test
    void eachLevelStaysBoundedWhileObjectsAreAddedAndExpire() {
        for (int round = 0; round < 300; round++) {
            append(1 + random.nextInt(round % 50 == 0 ? 300 : 4));
            builder.startAt(Math.min(builder.endOffset() - 1, builder.startOffset() + random.nextInt(10)));
            while (builder.entries().getFirst().isPage()) {
                builder.unfold(pages.get(builder.entries().getFirst().key()));
            }
            fold();

            assertThat(builder.entries().getFirst().isPage()).isFalse();
            assertThat(builder.entries().stream()
                            .collect(Collectors.groupingBy(RemoteObject::level, Collectors.counting()))
                            .values())
                    .allMatch(count -> count <= 2 * PAGE_ENTRIES);
            assertThat(builder.entries().stream().flatMap(this::offsetsOf).toList())
                    .isEqualTo(TieredBroker.range(builder.startOffset(), builder.endOffset()));
        }
    }
}
