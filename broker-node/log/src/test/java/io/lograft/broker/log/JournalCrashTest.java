package io.lograft.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.io.FaultyFileStore.Fault;
import io.lograft.broker.log.io.FaultyFileStore.Loss;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.io.JournalMistake;
import io.lograft.testing.TestSize;
import java.io.IOException;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The disk fails at every single operation of a {@link JournalLife}; what was flushed is there afterwards. */
final class JournalCrashTest {
    /** The quick run tries only some of the operations. */
    private static final int STRIDE = TestSize.of(7, 1);

    @ParameterizedTest
    @EnumSource(Loss.class)
    @Tag("slow")
    void everythingFlushedSurvivesAPowerCutAnywhere(Loss loss) throws IOException {
        assertThat(firstFailure(1, Fault.POWER_CUT, loss, UnaryOperator.identity()))
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"DISK_FULL", "IO_ERROR"})
    @Tag("slow")
    void everythingFlushedSurvivesAFailedOperationAndAPowerCutAfterIt(Fault fault) throws IOException {
        assertThat(firstFailure(1, fault, Loss.SOME, UnaryOperator.identity())).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(JournalMistake.class)
    void aPlantedMistakeIsFound(JournalMistake mistake) throws IOException {
        // A mistake may show at one operation only, so the search goes on with those that it has left out.
        Optional<String> found = Optional.empty();
        for (int first = 1; first <= STRIDE && found.isEmpty(); first++) {
            found = firstFailure(first, Fault.POWER_CUT, Loss.ALL, mistake::plantIn);
        }
        assertThat(found)
                .hasValueSatisfying(failure -> assertThat(failure)
                        .containsAnyOf("has all that was flushed", "has only what was written", "damaged"));
    }

    /** Lets each operation fail in turn, and describes the first recovery that goes wrong. */
    private static Optional<String> firstFailure(int first, Fault fault, Loss loss, UnaryOperator<FileStore> edge)
            throws IOException {
        for (int at = first; ; at += STRIDE) {
            FaultyFileStore store = new FaultyFileStore();
            store.failAt(at, fault);
            JournalLife life = new JournalLife(edge.apply(store));
            try {
                life.run();
            } catch (IOException failed) {
                if (store.operations() < at) {
                    return Optional.of("without a fault: " + failed);
                }
            }
            boolean isOver = store.operations() < at;
            store.crash(loss, at);
            try {
                life.recoverAndCheck();
            } catch (CorruptLogException | AssertionError wrong) {
                return Optional.of(fault + " at operation " + at + ": " + wrong);
            }
            if (isOver) {
                assertThat(life.journaledRounds()).isGreaterThan(60);
                return Optional.empty();
            }
        }
    }

    /** The first crash may be that of the process alone, which leaves everything unforced to the second. */
    @ParameterizedTest
    @EnumSource(Loss.class)
    void aRecoveryMayBeInterruptedAnywhere(Loss firstLoss) throws IOException {
        boolean isOver = false;
        for (int at = 1; !isOver; at += TestSize.of(3, 1)) {
            FaultyFileStore store = new FaultyFileStore();
            JournalLife life = new JournalLife(store);
            life.run();
            store.crash(firstLoss, at);
            store.failAt(at, Fault.POWER_CUT);
            try {
                life.recoverAndCheck();
                isOver = true;
            } catch (FaultyFileStore.PowerCut expected) {
                assertThat(store.isPowerless()).isTrue();
            }

            store.crash(Loss.SOME, at);

            life.recoverAndCheck();
            assertThat(store.list("")).noneMatch(name -> name.endsWith(".journal"));
        }
    }
}
