package io.lograft.broker.log.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class PageCacheEvictorTest {
    @TempDir
    private Path directory;

    @Test
    void theSystemTakesTheAdviceAndUnflushedBytesStay() throws IOException {
        String content = "records".repeat(100_000);
        Path file = Files.writeString(directory.resolve("0.log"), content);

        assertThat(PageCacheEvictor.evict(file, content.length())).isTrue();
        assertThat(file).hasContent(content);
    }

    @Test
    void aSegmentMayBeGoneByThen() {
        assertThat(PageCacheEvictor.evict(directory.resolve("deleted.log"), 1 << 20))
                .isFalse();
    }
}
