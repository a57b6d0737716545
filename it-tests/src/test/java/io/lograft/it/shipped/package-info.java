/**
 * Runs the shipped files and the printed commands unchanged. The other tests choose free ports, small heaps and their own
 * settings, which hides the faults of the defaults. These tests get a network of their own from {@link
 * io.lograft.it.shipped.IsolatedHost} instead, so they need root.
 */
package io.lograft.it.shipped;
