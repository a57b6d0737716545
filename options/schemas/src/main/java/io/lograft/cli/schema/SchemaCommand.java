package io.lograft.cli.schema;

import io.lograft.cli.ParentOnlyCommand;
import picocli.CommandLine.Command;

/** {@code schema …}: the CLI commands for the built-in schema registry. */
@Command(
        name = "schema",
        description = "Register and inspect the schemas of records, in Avro, Protobuf and JSON Schema.",
        subcommands = {
            SchemaListCommands.ListSubjects.class,
            SchemaListCommands.DescribeSchema.class,
            RegisterSchemaCommand.class,
            CheckSchemaCommand.class,
            InferSchemaCommand.class,
            SchemaConfigCommand.class,
            DeleteSchemaCommand.class,
            ImportSchemasCommand.class
        })
public final class SchemaCommand extends ParentOnlyCommand {}
