package io.lograft.cli.apply.file;

import io.lograft.cli.CliFailure;
import io.lograft.cli.FileErrorMessages;
import io.lograft.cli.apply.model.Declarations;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.Utf8Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the files, folders and the standard input that the command line of {@code apply} names. */
public final class DeclarationFileReader {
    private static final Pattern FILE_NAME = Pattern.compile("(?i)[^.].*\\.(ya?ml|json)");

    private DeclarationFileReader() {}

    /** Returns what the files ask for. Throws CliFailure if one cannot be read or has a mistake, or if all are empty. */
    public static Declarations read(List<String> arguments, InputStream standardInput) throws IOException {
        DeclarationParser parser = new DeclarationParser();
        for (String argument : arguments) {
            if (argument.equals("-")) {
                parser.add("standard input", Path.of(""), text("standard input", standardInput, parser));
                continue;
            }
            for (Path file : filesOf(Path.of(argument))) {
                try (InputStream in = Files.newInputStream(file)) {
                    parser.add(file.toString(), file.toAbsolutePath().getParent(), text(file.toString(), in, parser));
                }
            }
        }
        Declarations declarations = parser.declarations();
        // The program that feeds a pipe may have failed, and that must not look like a cluster without a difference.
        if (declarations.sections().isEmpty()) {
            throw new CliFailure(ErrorCode.INVALID_CONFIG.name(), "nothing is declared in " + Amount.some(arguments));
        }
        return declarations;
    }

    /** Subfolders are left out, so they can hold schemas whose names end with {@code .json}. */
    private static List<Path> filesOf(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            return List.of(path);
        }
        try (Stream<Path> entries = Files.list(path)) {
            return entries.filter(file ->
                            FILE_NAME.matcher(file.getFileName().toString()).matches())
                    .filter(file -> !Files.isDirectory(file))
                    .sorted()
                    .toList();
        }
    }

    private static String text(String file, InputStream in, DeclarationParser parser) {
        try {
            return Utf8Text.decode(parser.limits().read(in));
        } catch (IOException unreadable) {
            throw new CliFailure("INPUT", "cannot read " + file + ": " + FileErrorMessages.text(unreadable));
        }
    }
}
