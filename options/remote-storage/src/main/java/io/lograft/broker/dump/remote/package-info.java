/**
 * Lets {@code log dump} show and verify the files of remote storage.
 */
package io.lograft.broker.dump.remote;
