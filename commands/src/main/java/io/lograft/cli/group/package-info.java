/**
 * {@code group …}: consumer groups, how far they are behind, and changes of their offsets. {@link
 * io.lograft.cli.group.GroupCommand} is the entry. Runs on the main thread; uses the public SDK only.
 */
package io.lograft.cli.group;
