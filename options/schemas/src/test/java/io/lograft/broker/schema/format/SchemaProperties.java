package io.lograft.broker.schema.format;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.lograft.broker.decode.SchemaFormat;
import io.lograft.broker.schema.format.parser.SchemaParser;
import io.lograft.broker.schema.registry.CachingSchemaParser;
import io.lograft.broker.schema.registry.SchemaRegistrationRequest;
import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.broker.schema.registry.SchemaRegistryWriteResult;
import io.lograft.broker.schema.registry.SubjectName;
import io.lograft.model.SchemaDefinition;
import io.lograft.model.SchemaVersion;
import io.lograft.testing.TestSeeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Three properties that each format must have, tried on generated schemas against the format's reference library.
 * {@code -Dtests.seed} and {@code -Dschema.count} choose other and more schemas.
 *
 * @param <S> a schema as that library has it
 */
public abstract class SchemaProperties<S> {
    private static final long SEED = TestSeeds.one();
    private static final int COUNT = Integer.getInteger("schema.count", 120);

    protected abstract SchemaFormat format();

    /** A valid schema. Its variants make none of the changes that are knowingly let pass. */
    protected abstract String schema(SchemaDraws draws);

    protected abstract List<S> referenceParse(List<String> texts) throws Exception;

    /** Equal for two schemas that mean the same. */
    protected abstract Object meaning(S schema) throws Exception;

    /** The forms in which clients send the schema. */
    protected List<String> spellings(String text, S schema) {
        return List.of(text);
    }

    /** Payloads that may fit the schema. */
    protected abstract List<byte[]> payloads(S schema, Random random) throws Exception;

    /** Whether the reference decoder reads a payload of the writer. */
    protected abstract boolean reads(S reader, S writer, byte[] payload) throws Exception;

    /** Whether a refusal is one of those that the manual lists beyond the reference decoder's. */
    protected boolean isKnowinglyStricter(String refusal) {
        return false;
    }

    private List<String> schemas(int variant) {
        return IntStream.range(0, COUNT)
                .mapToObj(index -> Schemas.json(schema(new SchemaDraws(SEED, variant).at(index))))
                .toList();
    }

    private ParsedSchema parsed(String text) throws InvalidSchemaException {
        return SchemaParser.ofNew(format(), text, List.of());
    }

    @Test
    @Tag("slow")
    void aRegisteredSchemaKeepsItsMeaningAndIsFoundInEverySpelling() throws Exception {
        List<String> texts = schemas(0);
        List<S> originals = referenceParse(texts);
        List<String> served = new ArrayList<>();
        for (int index = 0; index < COUNT; index++) {
            List<String> spellings = new ArrayList<>(spellings(texts.get(index), originals.get(index)));
            SchemaRegistryWriteResult<SchemaVersion> added =
                    register(SchemaRegistryImage.EMPTY, spellings.get(index % spellings.size()));
            served.add(added.response().definition().text());
            ParsedSchema stored = parsed(served.getLast());
            spellings.addAll(List.of(served.getLast(), stored.textIn("serialized"), stored.textIn("resolved")));
            for (String again : spellings) {
                assertThat(register(SchemaRegistryImage.EMPTY.apply(added.records()), again)
                                .records())
                        .as(texts.get(index))
                        .isEmpty();
            }
        }
        List<S> parsedAgain = referenceParse(served);
        for (int index = 0; index < COUNT; index++) {
            assertThat(meaning(parsedAgain.get(index))).as(served.get(index)).isEqualTo(meaning(originals.get(index)));
        }
    }

    private SchemaRegistryWriteResult<SchemaVersion> register(SchemaRegistryImage image, String text) {
        return new SchemaRegistrationRequest(SubjectName.parse("s"), SchemaDefinition.of(format().name(), text), 0, 0)
                .decide(image, new CachingSchemaParser());
    }

    @Test
    @Tag("slow")
    void aCompatibleSchemaReadsTheRecordsOfTheOther() throws Exception {
        List<String> texts = schemas(0);
        List<S> writers = referenceParse(texts);
        Random random = new Random(SEED);
        int readCount = 0;
        for (int variant = 1; variant <= 3; variant++) {
            List<String> changed = schemas(variant);
            List<S> readers = referenceParse(changed);
            for (int index = 0; index < COUNT; index++) {
                if (changed.get(index).equals(texts.get(index))
                        || !Schemas.backward(parsed(changed.get(index)), parsed(texts.get(index)))
                                .equals(SchemaCompatibilityResult.COMPATIBLE)) {
                    continue;
                }
                S writer = writers.get(index);
                for (byte[] payload : payloads(writer, random)) {
                    if (reads(writer, writer, payload)) {
                        assertThat(reads(readers.get(index), writer, payload))
                                .as("%s%nreads %s of%n%s", changed.get(index), shown(payload), texts.get(index))
                                .isTrue();
                        readCount++;
                    }
                }
            }
        }
        assertThat(readCount).isGreaterThan(COUNT);
    }

    @Test
    void validationAgreesWithTheReferenceDecoder() throws Exception {
        List<String> texts = schemas(0);
        List<S> references = referenceParse(texts);
        Random random = new Random(SEED);
        List<Boolean> verdicts = new ArrayList<>();
        for (int index = 0; index < COUNT; index++) {
            ParsedSchema schema = parsed(texts.get(index));
            S reference = references.get(index);
            for (byte[] whole : payloads(reference, random)) {
                boolean isDamaged = whole.length > 1 && random.nextBoolean();
                byte[] payload = isDamaged ? damaged(whole, random) : whole;
                Optional<String> refusal = refusal(schema, payload);
                if (!isDamaged || refusal.filter(this::isKnowinglyStricter).isEmpty()) {
                    assertThat(refusal.isEmpty())
                            .as("%s by %s: %s", shown(payload), texts.get(index), refusal)
                            .isEqualTo(reads(reference, reference, payload));
                    verdicts.add(refusal.isEmpty());
                }
            }
        }
        assertThat(Collections.frequency(verdicts, true)).isBetween(verdicts.size() / 20, verdicts.size() * 19 / 20);
    }

    private static Optional<String> refusal(ParsedSchema schema, byte[] payload) {
        try {
            schema.check(Schemas.envelope(payload));
            return Optional.empty();
        } catch (IOException misfit) {
            return Optional.of(misfit.getMessage());
        }
    }

    /** Spares the first byte, which chooses a Protobuf record's message. */
    private static byte[] damaged(byte[] whole, Random random) {
        byte[] damaged = whole.clone();
        damaged[random.nextInt(1, whole.length)] ^= (byte) (1 << random.nextInt(8));
        return Arrays.copyOf(damaged, whole.length - random.nextInt(4) / 3);
    }

    private static String shown(byte[] payload) {
        return TextFormat.escapeBytes(payload);
    }
}
