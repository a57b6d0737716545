package io.lograft.metadata.ratis;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.testing.TestSize;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Quorums of three form, one after the other, and each goes on without any one of its voters. The voters of every second
 * one stand for election at the same time, so that several leaders write a first entry. {@code -Dformation.starts=N} for
 * more of them; on a busy machine that is worth most.
 */
final class ManyFormationsTest {
    private static final int STARTS = Integer.getInteger("formation.starts", TestSize.of(1, 2));
    private static final QuorumConfig.Limits LIMITS = new QuorumConfig.Limits(20_000, 4 << 20, 256);
    private static final QuorumTimings AT_ONCE = new QuorumTimings(400, 800, 100, 105, 10_000, 10_000, 600_000, 10_000);

    @TempDir
    private Path dir;

    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    @Tag("slow")
    void aNewQuorumSurvivesTheLossOfAnyOneVoter() throws Exception {
        long contested = 0;
        for (int start = 0; start < STARTS; start++) {
            QuorumTimings timings = start % 2 == 0 ? QuorumTimings.several() : AT_ONCE;
            try (TestVoters voters = new TestVoters(dir.resolve("start-" + start), 3, timings, LIMITS)) {
                voters.startAll();
                TestVoters.await("a term that lasts", () -> isWritten(voters));
                contested += voters.controller().status().term() > 1 ? 1 : 0;
                long formed = voters.controller().image().index();
                voters.awaitAgreement(formed);
                voters.stop(1 + start % 3);
                TestVoters.await("a change without voter " + (1 + start % 3), () -> isWritten(voters));
            }
        }
        System.out.printf("%d formations, %d of them took more than one term%n", STARTS, contested);
    }

    private static boolean isWritten(TestVoters voters) {
        try {
            return voters.controller()
                    .submit(new MetadataCommand.NoOp())
                    .get(20, TimeUnit.SECONDS)
                    .isOk();
        } catch (Exception deposed) {
            return false;
        }
    }
}
