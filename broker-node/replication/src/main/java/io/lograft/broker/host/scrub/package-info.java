/**
 * Decides what the scrub of a log directory reads next. The entry is {@link
 * io.lograft.broker.host.scrub.ScrubCore}. The package is pure, and its shell is {@code LogDirectoryScrubber}.
 */
package io.lograft.broker.host.scrub;
