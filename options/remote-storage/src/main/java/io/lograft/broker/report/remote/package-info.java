/**
 * What the commands and the web console report about remote storage. It uses only the answers of the SDK.
 */
package io.lograft.broker.report.remote;
