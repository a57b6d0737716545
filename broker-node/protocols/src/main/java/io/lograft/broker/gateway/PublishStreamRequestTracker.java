package io.lograft.broker.gateway;

import io.lograft.proto.v1.PublishResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/**
 * Tracks the incomplete requests of one gRPC Publish stream in the broker, and decides which response to send next. A
 * client uses such a stream to send records that the broker produces on its behalf.
 *
 * <p>By default, each request gets one complete response, in request order. If the client accepts partial responses, a
 * periodic timer checks the requests, and marks one as "late" when it finds it incomplete for the second time. A late
 * request's results so far are sent, and it counts against a separate, larger limit instead of the stream's in-flight
 * limit.
 *
 * <p>Does no I/O. Its {@link SimpleApiPublishSession} guards it against concurrent use.
 */
final class PublishStreamRequestTracker {
    /** The additional windows that late requests may occupy. */
    private static final int LATE_WINDOWS = 4;

    private final SequencedSet<PendingRequest> requests = new LinkedHashSet<>();
    private final SequencedSet<PendingRequest> due = new LinkedHashSet<>();
    private final Backlog timely = new Backlog();
    private final Backlog late = new Backlog();
    private boolean isPartial;

    /** The content of one response. Each result has its record's index as correlation id. */
    record PublishResults(long correlationId, List<PublishResponse.Builder> results, int pendingCount) {}

    /** Bytes count until they are written, and records until their results are sent. */
    private static final class Backlog {
        private int records;
        private long sizeBytes;

        void add(int moreRecords, long moreBytes) {
            records += moreRecords;
            sizeBytes += moreBytes;
        }

        boolean isBelow(SimpleApiPublishSession.Limits limits, int windows) {
            return records < windows * limits.recordsMax() && sizeBytes < windows * limits.sizeBytesMax();
        }
    }

    static final class PendingRequest {
        private final long correlationId;
        private final Backlog own = new Backlog();
        private List<PublishResponse.Builder> unsent = new ArrayList<>();
        private int missingCount;
        private boolean hasSeenTick;
        private boolean isLate;

        private PendingRequest(long correlationId, int count) {
            this.correlationId = correlationId;
            this.missingCount = count;
        }
    }

    void allowPartialResponses() {
        isPartial = true;
    }

    PendingRequest add(long correlationId, int count, long sizeBytes) {
        PendingRequest request = new PendingRequest(correlationId, count);
        requests.add(request);
        // An empty batch counts too, as its response may be left unread.
        count(request, Math.max(1, count), count == 0 ? 0 : sizeBytes);
        if (count == 0) {
            due.add(request);
        }
        return request;
    }

    /** Records the result of one record, and returns true if it was the request's last. */
    boolean addResult(PendingRequest request, PublishResponse.Builder result, int recordBytes) {
        request.unsent.add(result);
        boolean isLast = --request.missingCount == 0;
        count(request, 0, isLast ? -request.own.sizeBytes : -recordBytes);
        if (isLast) {
            due.add(request);
        }
        return isLast;
    }

    boolean needsTicks() {
        return isPartial && !requests.isEmpty();
    }

    void tick() {
        if (!isPartial) {
            return;
        }
        for (PendingRequest request : requests) {
            if (request.hasSeenTick && !request.isLate && request.missingCount > 0) {
                request.isLate = true;
                timely.add(-request.own.records, -request.own.sizeBytes);
                late.add(request.own.records, request.own.sizeBytes);
                due.add(request);
            } else if (request.isLate && !request.unsent.isEmpty()) {
                due.add(request);
            }
            request.hasSeenTick = true;
        }
    }

    boolean hasResponse() {
        return !due.isEmpty() && (isPartial || due.contains(requests.getFirst()));
    }

    PublishResults takeResponse() {
        PendingRequest request = isPartial ? due.getFirst() : requests.getFirst();
        due.remove(request);
        if (request.missingCount == 0) {
            requests.remove(request);
        }
        count(request, request.missingCount - request.own.records, 0);
        List<PublishResponse.Builder> results = request.unsent;
        request.unsent = new ArrayList<>();
        results.sort(Comparator.comparingLong(PublishResponse.Builder::getCorrelationId));
        return new PublishResults(request.correlationId, results, request.missingCount);
    }

    private void count(PendingRequest request, int records, long sizeBytes) {
        request.own.add(records, sizeBytes);
        (request.isLate ? late : timely).add(records, sizeBytes);
    }

    boolean isEmpty() {
        return requests.isEmpty();
    }

    /** Returns true if all results have been sent to the client, except those still missing from late requests. */
    boolean isDrained() {
        return timely.records == 0 && due.isEmpty();
    }

    boolean isWriting() {
        return timely.sizeBytes > 0;
    }

    boolean hasRoom(SimpleApiPublishSession.Limits limits) {
        return timely.isBelow(limits, 1) && late.isBelow(limits, LATE_WINDOWS);
    }

    long heldBytes() {
        return timely.sizeBytes
                + late.sizeBytes
                + (timely.records + late.records) * (long) SimpleApiPublishSession.RECORD_OVERHEAD_BYTES;
    }

    /** Drops all requests when the stream is closed. */
    void clear() {
        requests.clear();
        due.clear();
    }
}
