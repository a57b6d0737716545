package io.lograft.it.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Shell;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Under a broker's JVM options, compiled code copies bytes correctly. With compact object headers it does not: the
 * optimising compiler can zero the first four bytes of a copy (JDK-8380060).
 */
@Tag("commands")
class CompiledCopiesTest {
    @Test
    void aCopyKeepsItsBytesOnceItIsCompiled() throws Exception {
        Path classes = Path.of(
                Copier.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        // The JVM runs the first class that it is given. With -Xbatch, that waits for the compiler.
        String insteadOfTheBroker = "-Xbatch -cp . " + Copier.class.getName();

        Shell.Result result = Shell.inRoot()
                .in(classes)
                .with("LOGRAFT_BUILD", "never")
                .with("LOGRAFT_AOT", "off")
                .with("LOGRAFT_JAVA_OPTS", insteadOfTheBroker)
                .run(Duration.ofMinutes(2), Shell.ROOT.resolve("bin/lograft").toString(), "broker", "start");

        assertThat(result.orFail()).isEqualTo("done\n");
    }

    /** Repeats each copy until it is compiled, and prints the first result that differs from the interpreter's. */
    static final class Copier {
        private static final int REPEATS = 50_000;

        private Copier() {}

        public static void main(String[] ignored) {
            for (Supplier<String> copy : List.<Supplier<String>>of(Copier::shortenedArray, Copier::shortenedText)) {
                String interpreted = copy.get();
                for (int i = 0; i < REPEATS; i++) {
                    String later = copy.get();
                    if (!later.equals(interpreted)) {
                        System.out.println(interpreted + " became " + later);
                        break;
                    }
                }
            }
            System.out.println("done");
        }

        private static String shortenedArray() {
            return Arrays.toString(
                    Arrays.copyOf(Base64.getEncoder().encode(key()).clone(), 19));
        }

        private static String shortenedText() {
            return Base64.getUrlEncoder().encodeToString(key()).substring(0, 20);
        }

        private static byte[] key() {
            byte[] key = new byte[16];
            for (int i = 0; i < key.length; i++) {
                key[i] = (byte) ('a' + i);
            }
            return key;
        }
    }
}
