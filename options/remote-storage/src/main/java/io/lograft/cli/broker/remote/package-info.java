/**
 * Reads remote storage for the commands that work on a stopped broker's files. It uses that broker's configuration, and
 * no cluster.
 */
package io.lograft.cli.broker.remote;
