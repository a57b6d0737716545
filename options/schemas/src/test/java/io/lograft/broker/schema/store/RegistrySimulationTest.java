package io.lograft.broker.schema.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.schema.registry.CachingSchemaParser;
import io.lograft.broker.schema.registry.SchemaDeletionRequest;
import io.lograft.broker.schema.registry.SchemaRegistrationRequest;
import io.lograft.broker.schema.registry.SchemaRegistryErrorCode;
import io.lograft.broker.schema.registry.SchemaRegistryException;
import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.broker.schema.registry.SubjectAndVersion;
import io.lograft.broker.schema.registry.SubjectName;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.SchemaVersion;
import io.lograft.proto.v1.AppendSchemaLogRequest;
import io.lograft.proto.v1.ReadSchemaLogRequest;
import io.lograft.proto.v1.ReadSchemaLogResponse;
import io.lograft.testing.TestSeeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three brokers run the real store and rules over one log. Before and after each call to the log, another broker may
 * make a whole request, the log may be compacted, the caller may die, or the call may fail, with its append done, not
 * done, or done later.
 */
class RegistrySimulationTest {
    private static final int BROKERS = 3;
    private static final int REQUESTS = 300;

    private static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private final ModelSchemaLog log = new ModelSchemaLog();
    private final CachingSchemaParser parsed = new CachingSchemaParser();
    private final SchemaRegistryStore[] brokers = new SchemaRegistryStore[BROKERS];
    private final Set<Integer> busy = new HashSet<>();
    private final List<AppendSchemaLogRequest> delayed = new ArrayList<>();
    private final Map<Integer, String> textsById = new HashMap<>();

    /** What was acknowledged in subjects that nobody deletes. */
    private final List<SchemaVersion> kept = new ArrayList<>();

    private Random random;
    private int killCount;
    private int conflictCount;
    private int deletionCount;

    static LongStream seeds() {
        return TestSeeds.of(8).stream();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("seeded")
    void noIdIsGivenTwiceAndNoneIsLost(long seed) {
        random = new Random(seed);
        IntStream.range(0, BROKERS).forEach(this::restart);

        IntStream.range(0, REQUESTS).forEach(request -> requestAtIdleBroker());

        log.compact();
        SchemaRegistryImage loaded = new SchemaRegistryStore(log, log, log.unserved).current();
        assertThat(kept).hasSizeGreaterThan(REQUESTS / 3).allSatisfy(version -> checkPresent(loaded, version));
        assertThat(loaded.highestId(".")).isGreaterThanOrEqualTo(Collections.max(textsById.keySet()));
        assertThat(loaded.allVersions().map(loaded::describe).map(RegistrySimulationTest::subjectAndText))
                .filteredOn(pair -> pair.startsWith("kept"))
                .doesNotHaveDuplicates();
        assertThat(List.of(killCount, conflictCount, deletionCount)).allMatch(count -> count > 5);
    }

    private static String subjectAndText(SchemaVersion version) {
        return version.subject() + version.definition().text();
    }

    private void requestAtIdleBroker() {
        int broker = random.nextInt(BROKERS);
        if (!busy.add(broker)) {
            return;
        }
        try {
            request(brokers[broker]);
        } catch (Killed killed) {
            killCount++;
            restart(broker);
        } catch (SchemaRegistryException refused) {
            assertThat(refused.fault())
                    .isNotIn(SchemaRegistryErrorCode.INVALID_SCHEMA, SchemaRegistryErrorCode.NOT_PERMITTED);
        } finally {
            busy.remove(broker);
        }
    }

    private void request(SchemaRegistryStore store) {
        int kind = random.nextInt(10);
        SubjectName passing = SubjectName.parse("passing-" + random.nextInt(2));
        if (kind < 5) {
            kept.add(register(store, SubjectName.parse("kept-" + random.nextInt(20))));
        } else if (kind < 7) {
            register(store, passing);
        } else if (kind < 9) {
            store.change(new SchemaDeletionRequest(passing, SchemaDeletionRequest.WHOLE_SUBJECT, false, false)::decide);
            store.change(new SchemaDeletionRequest(passing, SchemaDeletionRequest.WHOLE_SUBJECT, true, false)::decide);
            deletionCount++;
        } else if (!kept.isEmpty()) {
            SchemaVersion acknowledged = kept.getLast();
            checkPresent(store.current(), acknowledged);
        }
    }

    private SchemaVersion register(SchemaRegistryStore store, SubjectName subject) {
        String text = "{\"type\":\"string\",\"number\":" + random.nextInt(200) + "}";
        SchemaRegistrationRequest registration =
                new SchemaRegistrationRequest(subject, SchemaDefinition.of("AVRO", text), 0, 0);
        SchemaVersion version = store.change(image -> registration.decide(image, parsed));
        assertThat(textsById.computeIfAbsent(version.id(), first -> text)).isEqualTo(text);
        return version;
    }

    private static void checkPresent(SchemaRegistryImage image, SchemaVersion version) {
        SubjectAndVersion name = new SubjectAndVersion(SubjectName.parse(version.subject()), version.version());
        assertThat(image.version(name).map(image::describe)).contains(version);
    }

    private void restart(int broker) {
        brokers[broker] = new SchemaRegistryStore(new FaultyWay(), log, log.unserved);
    }

    private final class FaultyWay implements SchemaLog {
        @Override
        public int idFloor(SchemaRegistryImage registry) {
            return log.idFloor(registry);
        }

        @Override
        public ReadSchemaLogResponse read(ReadSchemaLogRequest request) {
            interfere();
            return log.read(request);
        }

        /** Turns are only for fairness, so the simulation does without. */
        @Override
        public void awaitTurn() {
            interfere();
        }

        @Override
        public void append(AppendSchemaLogRequest request) {
            interfere();
            if (random.nextInt(10) == 0) {
                delayed.add(request);
                throw SchemaRegistryErrorCode.STORE.because("no answer in time");
            }
            arrive(request).ifPresent(refusal -> {
                throw refusal;
            });
            interfere();
        }

        @Override
        public void backOff(int failureCount) {
            log.backOff(failureCount);
        }

        private Optional<SchemaRegistryException> arrive(AppendSchemaLogRequest request) {
            try {
                log.append(request);
                return Optional.empty();
            } catch (SchemaRegistryException conflict) {
                conflictCount++;
                return Optional.of(conflict);
            }
        }

        private void interfere() {
            int draw = random.nextInt(200);
            if (draw < 20) {
                requestAtIdleBroker();
            } else if (draw < 30 && !delayed.isEmpty()) {
                var unused = arrive(delayed.removeLast());
            } else if (draw >= 30 && draw < 36) {
                log.compact();
            } else if (draw >= 36 && draw < 42) {
                throw SchemaRegistryErrorCode.STORE.because("the connection broke");
            } else if (draw == 42) {
                throw new Killed();
            }
        }
    }
}
