/** The registry's front for the SDK, the command line and the console. It translates, and decides nothing. */
package io.lograft.broker.schema.grpc;
