/** The built-in schema registry with real brokers. */
package io.lograft.it.schema;
