package io.lograft.record.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ZstdDecodersTest {
    private static final byte[] TEXT =
            "some text that repeats itself; ".repeat(40).getBytes(UTF_8);
    private static final byte[] PACKED = Zstd.compress(TEXT);

    private final ZstdDecoders decoders = new ZstdDecoders(2);

    @Test
    void oneDecoderReadsBatchesOfAllSizesInTurn() throws IOException {
        Random random = new Random(1);
        for (int size : new int[] {300_000, 0, 1, 8_192, 16_384, 131_072, 70, 500_000, 1_000}) {
            byte[] plain = new byte[size];
            for (int i = 0; i < size; i++) {
                plain[i] = (byte) random.nextInt(16);
            }

            assertThat(read(decoders, Zstd.compress(plain))).isEqualTo(plain);
            assertThat(read(decoders, streamed(plain))).isEqualTo(plain);
            assertThat(decoders.idleCount()).isOne();
        }
    }

    @Test
    void aUsedDecoderJudgesDamageAsANewOneDoesAndTheNextBatchIsNotAffected() throws IOException {
        for (byte[] packed : List.of(PACKED, streamed(TEXT))) {
            for (int i = 0; i < packed.length; i++) {
                byte[] flipped = packed.clone();
                flipped[i] ^= (byte) (1 << (i % 8));
                for (byte[] damaged :
                        List.of(flipped, Arrays.copyOf(packed, i), Arrays.copyOf(packed, packed.length + i))) {
                    assertThat(read(decoders, packed)).isEqualTo(TEXT);
                    assertThat(outcome(decoders, damaged)).isEqualTo(outcome(new ZstdDecoders(1), damaged));
                }
            }
        }
    }

    @Test
    void aDecoderThatIsLeftWithinAFrameIsNotKept() throws IOException {
        try (InputStream reader = open()) {
            assertThat(reader.read()).isEqualTo(TEXT[0]);
        }

        assertThat(decoders.idleCount()).isZero();
    }

    @Test
    void aDecoderThatHasFilledMuchMemoryIsNotKept() throws IOException {
        read(decoders, Zstd.compress(new byte[ZstdDecoders.KEPT_PLAIN_BYTES_MAX + 1]));

        assertThat(decoders.idleCount()).isZero();
    }

    @Test
    void onlyAFewDecodersAreKept() throws IOException {
        for (InputStream reader : List.of(open(), open(), open())) {
            assertThat(reader.readAllBytes()).isEqualTo(TEXT);
            reader.close();
        }

        assertThat(decoders.idleCount()).isEqualTo(2);
    }

    @Test
    void aClosedReaderHasNoHoldOnItsDecoder() throws IOException {
        InputStream reader = open();
        assertThat(reader.readAllBytes()).isEqualTo(TEXT);

        reader.close();
        reader.close();

        assertThat(decoders.idleCount()).isOne();
        assertThatThrownBy(reader::read).hasMessage("the stream is closed");
    }

    private InputStream open() throws IOException {
        return decoders.reader(PACKED, 0, PACKED.length);
    }

    private static String outcome(ZstdDecoders decoders, byte[] packed) {
        try {
            return Arrays.toString(read(decoders, packed));
        } catch (IOException refused) {
            return "refused";
        }
    }

    private static byte[] read(ZstdDecoders decoders, byte[] packed) throws IOException {
        try (InputStream reader = decoders.reader(packed, 0, packed.length)) {
            return reader.readAllBytes();
        }
    }

    /** A frame that does not state its size, as Kafka's Java client writes it. */
    private static byte[] streamed(byte[] plain) throws IOException {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new ZstdOutputStreamNoFinalizer(packed)) {
            out.write(plain);
        }
        return packed.toByteArray();
    }
}
