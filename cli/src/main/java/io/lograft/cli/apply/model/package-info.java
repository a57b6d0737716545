/**
 * The values that {@code apply} and {@code export} work on: what the files ask for ({@link
 * io.lograft.cli.apply.model.Declarations}), what the cluster has ({@link io.lograft.cli.apply.model.ClusterSnapshot}),
 * and what an export writes ({@link io.lograft.cli.apply.model.ExportDocument}). They are immutable, and know neither
 * YAML nor a connection.
 */
package io.lograft.cli.apply.model;
