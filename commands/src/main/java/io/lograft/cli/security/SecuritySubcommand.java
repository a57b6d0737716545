package io.lograft.cli.security;

import io.lograft.access.AccessEntry;
import io.lograft.broker.report.Json;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.TextTable;
import io.lograft.client.Access;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.metadata.access.UnmatchedAccessFinder;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * The superclass of the {@code security} subcommands. It connects lazily, and reports an invalid name as a usage error.
 */
abstract class SecuritySubcommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    private Lograft cluster;

    @Override
    public final Integer call() throws IOException {
        try {
            run(CliContext.of(spec));
            return 0;
        } catch (IllegalArgumentException wrong) {
            throw new CliFailure(CliFailure.USAGE, wrong.getMessage());
        } finally {
            if (cluster != null) {
                cluster.close();
            }
        }
    }

    abstract void run(CliContext context) throws IOException;

    /** Connects at the first use, as some verbs need no cluster. */
    final Access access() {
        if (cluster == null) {
            cluster = CliContext.of(spec).connect();
        }
        return cluster.admin().access();
    }

    /** Returns the entries of one kind, for a command that computes a change from them. */
    final <E extends AccessEntry> List<E> stored(Class<E> kind) {
        return access().currentEntries().stream()
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList();
    }

    final void add(List<? extends AccessEntry> entries) {
        access().alter(entries, List.of());
        report("added", entries);
        warnings(entries).forEach(warning -> CliContext.of(spec).err().println("warning: " + warning));
    }

    /** A user who may set quotas need not be allowed to see the roles. */
    private List<String> warnings(List<? extends AccessEntry> added) {
        try {
            return new UnmatchedAccessFinder(access().currentEntries()).warnings(added);
        } catch (LograftException refused) {
            return refused.code().isDenial()
                    ? List.of()
                    : List.of("the change is made, but its names were not checked: " + refused.reason());
        }
    }

    /**
     * Removes entries. It fails if one does not exist, so that an operator who mistypes a name does not believe that a
     * permission is gone.
     */
    final void remove(List<? extends AccessEntry> entries, String listedBy) {
        Set<String> present =
                access().currentEntries().stream().map(AccessEntry::key).collect(Collectors.toSet());
        for (AccessEntry entry : entries) {
            if (!present.contains(entry.key())) {
                throw new CliFailure(
                        "INVALID_REQUEST",
                        "nothing was changed, as there is no \"" + entry + "\"; see lograft security " + listedBy);
            }
        }
        access().alter(List.of(), entries);
        report("removed", entries);
    }

    /** Its one field is named by what was done: "added", "removed" or "written". */
    private record Done(@Json.Flat Map<String, List<String>> things) {}

    /** Prints the action for each item, and for people the next steps. */
    final void report(String done, List<?> things, String... next) {
        CliContext context = CliContext.of(spec);
        context.print(CliCommandResult.of(
                new Done(Map.of(done, things.stream().map(Object::toString).toList())), out -> {
                    things.forEach(thing -> out.println(done + ": " + thing));
                    Stream.of(next).forEach(out::println);
                }));
    }

    /** Prints records as JSON, or their values under these headings. */
    final void list(List<? extends Record> rows, String... headings) {
        CliContext context = CliContext.of(spec);
        TextTable table = new TextTable(headings);
        rows.forEach(row -> table.row(
                Json.fields(row).stream().map(field -> cell(field.value())).toArray()));
        context.print(CliCommandResult.of(rows, table));
    }

    static void noteExpiringCertificates(CliContext context) throws IOException {
        if (context.security().isPresent()) {
            new CertificateAuthorityDirectory(context.security().get())
                    .issuedExpiryNotes(Instant.now())
                    .forEach(context.err()::println);
        }
    }

    private static String cell(Object value) {
        String text = value instanceof List<?> several
                ? several.stream().map(Object::toString).collect(Collectors.joining(","))
                : Objects.toString(value, "");
        return text.isEmpty() ? "-" : text;
    }
}
