package com.example.shop;

import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;

/** Runs the part of the shop that the first argument names. */
public final class Shop {
    static final String ORDERS = "shop-orders";
    static final String INVOICES = "shop-invoices";
    static final int PARTITIONS = 3;

    private Shop() {}

    public static void main(String[] args) throws Exception {
        switch (args.length == 0 ? "" : args[0]) {
            case "database" -> Database.serve();
            case "orders" -> OrderGenerator.run(args.length > 1 ? Long.parseLong(args[1]) : Long.MAX_VALUE);
            case "relay" -> OutboxRelay.run();
            case "invoicer" -> Invoicer.run();
            case "bookkeeper" -> Bookkeeper.run();
            case "mailer" -> Mailer.run();
            default -> {
                System.err.println("usage: shop database | orders [COUNT] | relay | invoicer | bookkeeper | mailer");
                System.exit(2);
            }
        }
    }

    /** Connects to the cluster, and creates the topics that are missing. */
    static Lograft connect() {
        Lograft cluster = Lograft.connect(
                System.getenv().getOrDefault("LOGRAFT_BOOTSTRAP", "localhost:7400,localhost:7410,localhost:7420"));
        cluster.admin().createTopicIfAbsent(NewTopic.of(ORDERS).withPartitions(PARTITIONS));
        cluster.admin().createTopicIfAbsent(NewTopic.of(INVOICES).withPartitions(PARTITIONS));
        return cluster;
    }
}
