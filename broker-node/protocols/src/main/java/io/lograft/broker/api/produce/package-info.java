/** The gRPC produce service, which passes clients' record batches to the partition leaders. */
package io.lograft.broker.api.produce;
