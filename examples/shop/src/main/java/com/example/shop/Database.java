package com.example.shop;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import org.h2.tools.Server;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shop's database, an H2 server with its files in the directory {@code data}.
 *
 * <p>It has a process of its own. H2 closes its files in a shutdown hook, and the hooks of a JVM run concurrently. So an
 * embedded database could be closed while a handler is still finishing its record.
 */
final class Database {
    private static final Logger LOG = LoggerFactory.getLogger(Database.class);
    /** H2's default port is 9092, which the brokers use for Kafka's clients. */
    private static final String PORT = System.getenv().getOrDefault("SHOP_DATABASE_PORT", "9123");

    private Database() {}

    /** Creates the tables that are missing, and starts the server, whose thread keeps the process alive. */
    static void serve() throws SQLException {
        // The database has no password, so it listens on loopback only.
        System.setProperty("h2.bindAddress", "127.0.0.1");
        // By default H2 writes a commit to its file later, so a kill could undo the relay's numbering.
        try (Connection db = DriverManager.getConnection("jdbc:h2:./data/shop;WRITE_DELAY=0;DB_CLOSE_DELAY=-1");
                Statement sql = db.createStatement()) {
            sql.execute("RUNSCRIPT FROM 'classpath:schema.sql'");
        }
        Server.createTcpServer("-tcpPort", PORT, "-baseDir", "./data").start();
        LOG.info("the database is ready");
    }

    /** Returns a connection whose changes take effect only when you commit them. */
    static Connection connect() throws SQLException {
        Connection db = DriverManager.getConnection("jdbc:h2:tcp://127.0.0.1:" + PORT + "/shop");
        db.setAutoCommit(false);
        return db;
    }
}
