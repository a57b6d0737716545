package io.lograft.broker.rest;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.PublishOneRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * Collects the records of one REST produce request. Limits their number and counts each record against a memory limit,
 * because tiny records take far more memory than their bytes. Not thread-safe.
 */
final class RestProduceRecords {
    /** The limit on records and headers together. */
    static final int ITEMS_MAX = 50_000;

    static final int HEADERS_MAX = 1_000;

    private static final int ITEM_BYTES = 200;

    private final String topic;
    private final IntConsumer memory;
    private final List<PublishOneRequest> records = new ArrayList<>();
    private int itemCount;

    /** {@code memory} takes so many more bytes, or throws {@link RequestFailedException}. */
    RestProduceRecords(String topic, IntConsumer memory) {
        this.topic = topic;
        this.memory = memory;
    }

    void add(PublishOneRequest.Builder record) {
        int items = 1 + record.getRecordBuilder().getHeadersCount();
        itemCount += items;
        if (itemCount > ITEMS_MAX) {
            throw RestErrorException.withStatus(
                    413,
                    ErrorCode.INVALID_REQUEST,
                    "a request may have " + ITEMS_MAX + " records and headers together");
        }
        memory.accept(items * ITEM_BYTES);
        records.add(record.setTopic(topic).build());
    }

    List<PublishOneRequest> all() {
        return records;
    }
}
