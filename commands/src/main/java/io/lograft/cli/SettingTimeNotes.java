package io.lograft.cli;

import io.lograft.model.Amount;
import io.lograft.model.SettingUnit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Repeats in words the times among a command's settings that are easy to misread: a retention without a unit, and any
 * time with the unit {@code m}. Pure.
 */
public final class SettingTimeNotes {
    private SettingTimeNotes() {}

    /** Returns the notes for these settings, as the user wrote them. */
    public static List<String> of(Map<String, String> settings) {
        List<String> notes = new ArrayList<>();
        settings.forEach((key, value) -> {
            unclearTime(key, value.strip()).ifPresent(time -> notes.add(key + "=" + value + " is " + inWords(time)));
            SettingUnit.secondsNote(key, value).ifPresent(notes::add);
        });
        return notes;
    }

    private static Optional<Duration> unclearTime(String key, String value) {
        Optional<String> unit = switch (SettingUnit.of(key)) {
            case MILLISECONDS -> Optional.of("ms");
            case SECONDS -> Optional.of("s");
            case MINUTES -> Optional.of("min");
            case HOURS -> Optional.of("h");
            case BYTES, COUNT -> Optional.empty();
        };
        if (value.matches("[1-9][0-9]{0,8} ?m")) {
            return unit.map(_ -> Duration.ofMillis(SettingUnit.MILLISECONDS.parse(value)));
        }
        return unit.filter(_ -> key.contains("retention.") && value.matches("[1-9][0-9]{0,11}"))
                .map(word -> Duration.ofMillis(SettingUnit.MILLISECONDS.parse(value + word)));
    }

    private static String inWords(Duration time) {
        return Stream.of(
                        Map.entry("day", time.toDays()),
                        Map.entry("hour", (long) time.toHoursPart()),
                        Map.entry("minute", (long) time.toMinutesPart()),
                        Map.entry("second", (long) time.toSecondsPart()),
                        Map.entry("millisecond", (long) time.toMillisPart()))
                .filter(part -> part.getValue() > 0)
                .map(part -> Amount.of(part.getValue(), part.getKey()))
                .collect(Collectors.joining(" "));
    }
}
