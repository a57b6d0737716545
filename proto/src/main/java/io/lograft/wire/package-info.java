/**
 * Converts between the model's types and Protobuf messages or gRPC statuses, for both brokers and clients. Generated
 * types are used only here and in the packages that speak gRPC, and never reach the pure cores.
 */
package io.lograft.wire;
