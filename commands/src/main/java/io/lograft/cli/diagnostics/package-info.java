/**
 * The commands that show who uses a cluster ({@code client list}, {@code cluster top}), and {@code debug bundle}, which
 * gathers what is needed to look into a problem. They use only the SDK's public API.
 */
package io.lograft.cli.diagnostics;
