package io.lograft.broker.api.storage;

import io.lograft.broker.fuzz.AnsweringChannel;
import io.lograft.broker.fuzz.FuzzChecks;
import io.lograft.broker.fuzz.FuzzedDirectories;
import io.lograft.broker.fuzz.FuzzedService;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Optional;

/**
 * What administrators ask about log directories, from the bytes to the directories of this broker, or to another broker:
 * messages that each follow two bytes with their size, of which the first is what the other broker answers, and the others
 * are calls. Moves are listed, but nothing is copied. See {@link FuzzedService}.
 */
public final class LogDirectoryRequestFuzz {
    private static final BrokerId SELF = new BrokerId(1);
    private static final int EXPANDED_BYTES_MAX = 1 << 20;
    private static final int CALLS_MAX = 50;

    private LogDirectoryRequestFuzz() {}

    public static void fuzzerTestOneInput(byte[] input) {
        List<byte[]> messages = FuzzedService.split(input);
        if (messages.isEmpty()) {
            return;
        }
        FuzzChecks.withinMemory(input.length, EXPANDED_BYTES_MAX, () -> {
            FuzzedDirectories own = new FuzzedDirectories();
            LogDirectoryServiceApi service = new LogDirectoryServiceApi(
                    SELF,
                    own,
                    broker ->
                            broker.value() > 3 ? Optional.empty() : Optional.of(new AnsweringChannel(messages.get(0))));
            FuzzedService calls = new FuzzedService(service.bindService(), () -> {});
            messages.stream().skip(1).limit(CALLS_MAX).forEach(calls::call);
        });
    }
}
