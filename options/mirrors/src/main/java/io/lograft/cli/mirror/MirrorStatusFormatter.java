package io.lograft.cli.mirror;

import io.lograft.broker.text.TerminalEscaper;
import io.lograft.cli.CommandOutputStream;
import io.lograft.cli.TextTable;
import io.lograft.client.MirrorDescription;
import io.lograft.client.MirrorFinding;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Formats the state and lag of mirrored partitions for the CLI. */
final class MirrorStatusFormatter {
    private MirrorStatusFormatter() {}

    static TextTable partitions(List<MirrorDescription.Partition> partitions) {
        TextTable table =
                new TextTable("TOPIC", "PARTITION", "STATE", "END", "SOURCE-END", "LAG", "LAG-SECONDS", "NOTE");
        partitions.forEach(copy -> table.row(
                copy.partition().topic(),
                copy.partition().partition(),
                copy.state(),
                number(copy.endOffset()),
                number(copy.sourceEndOffset()),
                number(copy.lagRecords()),
                seconds(copy.lag()),
                copy.note()));
        return table;
    }

    static String number(OptionalLong value) {
        return value.isPresent() ? Long.toString(value.getAsLong()) : "-";
    }

    static String seconds(Optional<Duration> time) {
        return time.map(known -> Long.toString(known.toSeconds())).orElse("-");
    }

    static void printNotes(CommandOutputStream out, List<String> notes) {
        notes.forEach(note -> out.println("note: " + TerminalEscaper.escapeLine(note)));
    }

    static void printFindings(CommandOutputStream out, List<MirrorFinding> findings) {
        for (MirrorFinding finding : findings) {
            out.println((finding.isSerious() ? "problem: " : "note: ") + TerminalEscaper.escapeLine(finding.problem()));
            out.println("  -> " + TerminalEscaper.escapeLine(finding.cure()));
        }
    }
}
