/**
 * Reads the Raft logs that were written at the metadata versions 1 to 9. The log stores commands, and each voter decides
 * them again, so a voter that lags or is refilled needs the rules of their time. No broker serves at those versions.
 *
 * <p>{@link io.lograft.metadata.legacy.LegacyLogReader} is the entry point, and only {@code LogEntryDecider} calls it. It
 * wraps the handlers of {@code metadata.control}: it refuses what the old version refused, hides what that version did not
 * see, and corrects the resulting records. Those must be exact to the byte, which {@code ReplayChecksumTest} checks. The
 * replies need not be, because their callers are gone. Everything here is pure.
 *
 * <p>The released controllers appended a kind of command only from the version that introduced it. So there are no rules for
 * a mirror's change-over below version 6, for example.
 */
package io.lograft.metadata.legacy;
