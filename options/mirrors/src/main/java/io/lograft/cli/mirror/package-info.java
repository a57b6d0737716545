/**
 * The commands for mirrors. {@link io.lograft.cli.mirror.MirrorCommand} is the entry. Runs on the main thread; uses the
 * public SDK only.
 */
package io.lograft.cli.mirror;
