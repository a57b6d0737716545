package io.lograft.suite;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The methods of Kafka's tests that cannot pass, each with its reason: {@code known-failures.txt}. A class without a method
 * stands for all of its methods.
 */
record KnownFailures(Map<String, String> reasons) {
    static KnownFailures read() {
        try (InputStream file = KnownFailures.class.getResourceAsStream("/known-failures.txt")) {
            return new KnownFailures(new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(line -> line.split(" ", 2))
                    .collect(Collectors.toMap(words -> words[0], words -> words[1].strip())));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** True if the reason is that of a method which passes or fails by chance. */
    static boolean isSometimes(String reason) {
        return reason.startsWith("sometimes:");
    }

    Optional<String> reason(String test) {
        String reasonOfClass = reasons.get(test.substring(0, test.indexOf('#')));
        return Optional.ofNullable(reasons.getOrDefault(test, reasonOfClass));
    }
}
