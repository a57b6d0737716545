package io.lograft.broker.fuzz;

import io.lograft.broker.api.NothingElse;
import io.lograft.broker.api.fetch.FetchSendBufferLimiter;
import io.lograft.broker.api.fetch.FetchServiceApi;
import io.lograft.broker.api.fetch.GrpcFetchSession;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.service.read.FetchBatchSource;

/** What consumers send, from the bytes to the log of a leader and back. See {@link FuzzedService}. */
public final class FetchRequestFuzz {
    private static final int EXPANDED_BYTES_MAX = 1 << 20;

    private FetchRequestFuzz() {}

    public static void fuzzerTestOneInput(byte[] input) {
        FuzzChecks.withinMemory(input.length, EXPANDED_BYTES_MAX, () -> {
            try (FuzzedBroker broker = new FuzzedBroker()) {
                FetchServiceApi service = new FetchServiceApi(
                        new GrpcFetchSession.Environment(
                                broker.reader(new NothingElse(), FetchBatchSource.LOCAL),
                                new NothingElse(),
                                BrokerMetrics.NONE,
                                new FetchSendBufferLimiter(1 << 30)),
                        broker.loops());
                new FuzzedService(service.bindService(), broker::settle).call(input);
            }
        });
    }
}
