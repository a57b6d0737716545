package io.lograft.table.lake;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.iceberg.CatalogUtil;
import org.apache.iceberg.io.FileIO;
import org.junit.jupiter.api.Test;

class IcebergFileIoTest {
    /** The pool refuses all work after SIGTERM, when the last commit is made. */
    @Test
    void aCommitsCleanupNeedsNoSharedPoolAndIsDeferred() throws IOException {
        TestLake lake = new TestLake();
        String url = TestLake.LOCATION + "/metadata/unused.avro";
        lake.create(url, new byte[1]);
        IcebergFileIo files = new IcebergFileIo(lake);
        Queue<Thread> callers = new ConcurrentLinkedQueue<>();
        FileIO watched = (FileIO) Proxy.newProxyInstance(
                FileIO.class.getClassLoader(), IcebergFileIo.class.getInterfaces(), (proxy, method, arguments) -> {
                    callers.add(Thread.currentThread());
                    return method.invoke(files, arguments);
                });

        CatalogUtil.deleteFiles(watched, List.of(url), "uncommitted");

        assertThat(callers).containsOnly(Thread.currentThread());
        assertThat(lake.read(url)).isPresent();
        files.deleteRequested();
        assertThat(lake.read(url)).isEmpty();
    }
}
