package io.lograft.broker.rest;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.http.HttpFailures;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.proto.v1.PublishOneRequest;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * The records of one REST produce request, and which of them are refused. Limits their number and counts each record
 * against a memory limit, because tiny records take far more memory than their bytes. Not thread-safe.
 */
final class RestProduceRecords {
    /** The limit on records and headers together. A batch of 10 MB with lines of 100 bytes fits. */
    static final int ITEMS_MAX = 100_000;

    static final int HEADERS_MAX = 1_000;

    private static final int ITEM_BYTES = 200;

    /** The values of the parameter {@code on_error}, for a record that can never be written. */
    enum OnError {
        /** The request fails, and writes nothing. */
        FAIL,
        /** The record is left out. */
        SKIP
    }

    private final String topic;
    private final OnError onError;
    private final Optional<RestTimestampUnit> unit;
    private final IntConsumer memory;
    private final List<PublishOneRequest> records = new ArrayList<>();

    /** Has null for a record that is not refused. Records with the same error code share the failure of the first. */
    private final List<Failure> refusals = new ArrayList<>();

    private final Map<ErrorCode, Failure> firstRefusals = new EnumMap<>(ErrorCode.class);
    private int itemCount;

    /** {@code memory} takes so many more bytes, or throws {@link RequestFailedException}. */
    RestProduceRecords(String topic, OnError onError, Optional<RestTimestampUnit> unit, IntConsumer memory) {
        this.topic = topic;
        this.onError = onError;
        this.unit = unit;
        this.memory = memory;
    }

    String topic() {
        return topic;
    }

    boolean skipsRefused() {
        return onError == OnError.SKIP;
    }

    void add(PublishOneRequest.Builder record) {
        int headerCount = record.getRecordBuilder().getHeadersCount();
        if (headerCount > HEADERS_MAX) {
            throw RestErrorException.invalid("a record may have " + HEADERS_MAX + " headers");
        }
        itemCount += 1 + headerCount;
        if (itemCount > ITEMS_MAX) {
            throw HttpFailures.refusal(413, "a request may have " + ITEMS_MAX + " records and headers together");
        }
        memory.accept((1 + headerCount) * ITEM_BYTES);
        unit.ifPresent(given -> given.convert(record.getRecordBuilder()));
        records.add(record.setTopic(topic).build());
        refusals.add(null);
    }

    /** Puts a record with bytes of its own in the place of another. */
    void replace(int index, PublishOneRequest record) {
        memory.accept(record.getRecord().getSerializedSize());
        records.set(index, record);
    }

    /** Puts a record in the place of another whose key and value it shares, which takes no more memory. */
    void replaceSharingBytes(int index, PublishOneRequest record) {
        records.set(index, record);
    }

    /** Leaves a record out, or throws {@link RequestFailedException} unless the request skips such records. */
    void refuse(int index, Failure why) {
        refusals.set(
                index,
                firstRefusals.computeIfAbsent(
                        why.code(),
                        first ->
                                why.withPrefix("record " + index + ": ").withDetail(RestErrorException.RECORD, index)));
        if (!skipsRefused()) {
            throw new RequestFailedException(refusals.get(index).withSuffix("; nothing was written"));
        }
    }

    int size() {
        return records.size();
    }

    PublishOneRequest get(int index) {
        return records.get(index);
    }

    Optional<Failure> refusalOf(int index) {
        return Optional.ofNullable(refusals.get(index));
    }

    /** Returns the positions of the records that are not refused, in ascending order. */
    int[] accepted() {
        return IntStream.range(0, size())
                .filter(index -> refusals.get(index) == null)
                .toArray();
    }

    /** Returns a warning if the request names no unit, and a record's time seems to be in seconds. */
    Optional<String> timeWarning() {
        return IntStream.range(0, unit.isPresent() ? 0 : size())
                .filter(index -> RestTimestampUnit.looksLikeSeconds(
                                get(index).getRecord().getTimestampMs())
                        || RestTimestampUnit.looksLikeSeconds(
                                get(index).getRecord().getDeliverAtMs()))
                .mapToObj(index -> "record " + index + " has a time that looks like seconds, but was read as "
                        + "milliseconds, so it is before 1974; add timestamp_unit=s to the address")
                .findFirst();
    }

    /** Returns one entry for each refused record. */
    List<Failure> allRefusals() {
        return refusals.stream().filter(refusal -> refusal != null).toList();
    }
}
