/**
 * The schema registry's gRPC service, for the SDK, the command line and the console. It only translates requests and
 * responses.
 */
package io.lograft.broker.schema.grpc;
