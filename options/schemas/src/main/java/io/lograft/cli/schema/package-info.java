/** {@code lograft schema}: the commands for the built-in schema registry. They go through the SDK. */
package io.lograft.cli.schema;
