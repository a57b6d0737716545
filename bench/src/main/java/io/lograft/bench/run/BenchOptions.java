package io.lograft.bench.run;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The environment variables that select and size the benchmark cases. An empty variable counts as unset. */
public record BenchOptions(Map<String, String> variables) {
    /** The systems that the variable of this name can choose. */
    private static final List<BenchmarkedSystem> SYSTEMS = List.of(
            BenchmarkedSystem.KAFKA,
            BenchmarkedSystem.KAFKA_FSYNC,
            BenchmarkedSystem.KAFKA_CLIENT,
            BenchmarkedSystem.SDK);

    private static final int SMOKE_SCALE_MAX = 10;
    private static final int WARM_UP_SECONDS_MAX = 900;

    public boolean has(String name) {
        return !text(name, "").isEmpty();
    }

    public String text(String name, String otherwise) {
        String value = variables.getOrDefault(name, "").strip();
        return value.isEmpty() ? otherwise : value;
    }

    public int number(String name, int otherwise) {
        return positive(name, text(name, String.valueOf(otherwise)));
    }

    public List<Integer> numbers(String name, String otherwise) {
        return words(name, otherwise).stream().map(word -> positive(name, word)).toList();
    }

    public List<String> words(String name, String otherwise) {
        return List.of(text(name, otherwise).split("[ ,]+", -1));
    }

    private static int positive(String name, String text) {
        if (!text.matches("[1-9]\\d{0,8}")) {
            throw new IllegalArgumentException(name + " must be a whole number above 0, not " + text);
        }
        return Integer.parseInt(text);
    }

    /** A size at the run's scale. */
    public int scaled(long size) {
        return (int) Math.max(1, size * number("SCALE", 100) / 100);
    }

    /** A time at the run's scale. */
    public Duration time(double seconds) {
        return Duration.ofMillis(Math.max(300, scaled((long) (seconds * 1000))));
    }

    int warmUpSecondsMax() {
        return text("WARM_UP", "").equals("no") ? 0 : number("WARM_UP", WARM_UP_SECONDS_MAX);
    }

    /** Whether all systems are measured as the manual describes it, so that the results are fit for it. */
    public boolean isStandard() {
        return Stream.of(
                                "WARM_UP",
                                "RECORDS",
                                "WINDOW",
                                "PARTITIONS",
                                "RATES",
                                "MODE",
                                "MODES",
                                "PROFILE",
                                "BASELINE",
                                "CANDIDATE")
                        .noneMatch(this::has)
                && systems().size() == SYSTEMS.size()
                && number("SCALE", 100) == 100;
    }

    /** Whether the run is a standard one that leaves out no case. */
    public boolean isFullRun() {
        return isStandard() && !has("CASES");
    }

    /** The cases that the variables ask for, with their contenders and rounds. */
    public List<BenchCase> select(List<BenchCase> cases) {
        Pattern names = Pattern.compile(text("CASES", ""));
        boolean isSmoke = number("SCALE", 100) <= SMOKE_SCALE_MAX;
        boolean staysCold = text("WARM_UP", isSmoke ? "no" : "").equals("no");
        BenchmarkedSystem[] allowed = Stream.concat(
                        systems().stream(), Stream.of(BenchmarkedSystem.REFERENCE, BenchmarkedSystem.BASELINE_SDK))
                .toArray(BenchmarkedSystem[]::new);
        List<BenchCase> selected = cases.stream()
                .filter(each -> names.matcher(each.name()).find())
                .map(each -> each.only(allowed).withRounds(number("RUNS", isSmoke ? 1 : each.rounds())))
                .map(each -> has("BASELINE") ? each.withBaselineSdk() : each)
                .map(each -> staysCold ? each.withoutWarmUp() : each)
                .filter(each -> !each.contenders().isEmpty())
                .toList();
        if (selected.isEmpty()) {
            throw new IllegalArgumentException("CASES and SYSTEMS leave none of these cases:\n"
                    + cases.stream().map(BenchCase::name).collect(Collectors.joining("\n")));
        }
        return selected;
    }

    private Set<BenchmarkedSystem> systems() {
        return words("SYSTEMS", text("KAFKA_PEER", "").equals("none") ? "Lograft SDK" : "Kafka Kafka+fsync Lograft SDK")
                .stream()
                .map(word -> SYSTEMS.stream()
                        .filter(contender -> contender.shortName.equals(word))
                        .findFirst()
                        .orElseThrow(() -> new IllegalArgumentException(
                                "SYSTEMS may have Kafka, Kafka+fsync, Lograft and SDK, not " + word)))
                .filter(system -> system != BenchmarkedSystem.KAFKA_FSYNC || !has("BASELINE"))
                .collect(Collectors.toSet());
    }
}
