package io.lograft.cli.table;

import io.lograft.cli.table.IcebergDecodingParameters.KeyFormat;
import io.lograft.cli.table.IcebergDecodingParameters.ValueFormat;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options of {@code table run} that choose how keys and values are decoded. */
final class IcebergDecodingOptions {
    @Option(
            names = "--subject-version",
            paramLabel = "VERSION",
            description = "The version of --subject with which the values were written.")
    private Integer subjectVersion;

    @Option(
            names = "--value",
            paramLabel = "FORMAT",
            description = "Ignore schema ids, and take all values as json, text or bytes. Default: auto.")
    private ValueFormat value = ValueFormat.AUTO;

    @Option(
            names = "--key",
            paramLabel = "FORMAT",
            description = "With schema, decode each key that begins with a schema id. With bytes, decode none."
                    + " Default: auto, which trusts such ids if the registry has the subject TOPIC-key.")
    private KeyFormat key = KeyFormat.AUTO;

    @Option(
            names = "--accept-undecoded",
            description = "Write rows with errors, instead of waiting, if no value of a new table has a usable schema.")
    private boolean acceptsUndecoded;

    @Option(names = "--decode-again", description = "At the start, decode the rows that have an error again.")
    private boolean decodesAgain;

    @Option(
            names = "--skip-invalid",
            description =
                    "With --upsert, skip the records that have no usable key or value, and note them in the table.")
    private boolean skipsInvalid;

    /**
     * Returns the parameters, or throws if the options contradict each other.
     *
     * @param subject the option {@code --subject}, or null
     */
    IcebergDecodingParameters parameters(CommandSpec spec, String subject, IcebergTableKind kind) {
        if (subjectVersion != null && (subject == null || subjectVersion < 1)) {
            throw new ParameterException(spec.commandLine(), "--subject-version needs --subject, and a number from 1");
        }
        if (subject != null && value != ValueFormat.AUTO) {
            throw new ParameterException(spec.commandLine(), "give either --subject or --value");
        }
        if (kind == IcebergTableKind.UPSERT && (acceptsUndecoded || decodesAgain)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--upsert writes no rows for values that cannot be decoded, so it takes neither --accept-undecoded"
                            + " nor --decode-again; --skip-invalid skips such records");
        }
        if (kind != IcebergTableKind.UPSERT && skipsInvalid) {
            throw new ParameterException(spec.commandLine(), "--skip-invalid needs --upsert");
        }
        return new IcebergDecodingParameters(
                value, key, Optional.ofNullable(subjectVersion), acceptsUndecoded, decodesAgain, skipsInvalid);
    }
}
