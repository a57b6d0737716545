/** What the brokers, the commands and the web console report about the schema registry. */
package io.lograft.broker.report.schema;
