package io.lograft.it;

import io.lograft.record.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads the segments of a running broker, whose last one may end within a batch. */
final class LiveSegments {
    private LiveSegments() {}

    static List<BatchHeader> headers(Path segment) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(segment));
        List<BatchHeader> headers = new ArrayList<>();
        int at = 0;
        while (at + BatchHeader.SIZE_BYTES <= bytes.limit()) {
            headers.add(BatchHeader.read(bytes, at));
            at += headers.getLast().sizeBytes();
        }
        return headers;
    }
}
