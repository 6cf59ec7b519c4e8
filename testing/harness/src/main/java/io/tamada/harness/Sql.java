package io.tamada.harness;

import io.tamada.pg.sql.UnixSocketFactory;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Properties;

/// Connections to a cluster's servers.
public final class Sql {

    /// For each step of a connection: connecting, logging in, every answer.
    public static final Duration TIMEOUT = Duration.ofSeconds(30);

    private Sql() {}

    /// As the application, over TCP.
    ///
    /// @param address of a server or of a proxy in front of it, as `host:port`
    public static Connection connect(String address, Duration timeout) throws SQLException {
        return open(address, "postgres", login(Account.APPLICATION, timeout));
    }

    /// As the application, to the first of these members that accepts writes.
    public static Connection connectToPrimary(List<Member> members) throws SQLException {
        Properties login = login(Account.APPLICATION, TIMEOUT);
        login.setProperty("targetServerType", "primary");
        login.setProperty("hostRecheckSeconds", "0");
        List<String> addresses = members.stream().map(Member::postgresAddress).toList();
        return open(String.join(",", addresses), "postgres", login);
    }

    /// As the superuser, over TCP. The shipped sample allows that; the harness's defaults do not.
    public static Connection connectAsSuperuser(String address) throws SQLException {
        return open(address, "postgres", login(Account.SUPERUSER, TIMEOUT));
    }

    /// As the superuser, over the Unix-domain socket.
    public static Connection connectLocally(Path socket, String database) throws SQLException {
        Properties login = login(Account.SUPERUSER, TIMEOUT);
        login.setProperty("socketFactory", UnixSocketFactory.class.getName());
        login.setProperty("socketFactoryArg", socket.toString());
        login.setProperty("sslmode", "disable");
        return open("localhost", database, login);
    }

    private static Properties login(Account account, Duration timeout) {
        Properties properties = new Properties();
        properties.setProperty("user", account.user());
        properties.setProperty("password", account.password());
        for (String name : List.of("connectTimeout", "loginTimeout", "socketTimeout")) {
            properties.setProperty(name, Long.toString(timeout.toSeconds()));
        }
        return properties;
    }

    private static Connection open(String addresses, String database, Properties login)
            throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://%s/%s".formatted(addresses, database), login);
    }

    /// Runs a statement.
    ///
    /// @return the first column of the first row; empty when there is none
    public static String query(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            if (!statement.execute(sql)) {
                return "";
            }
            try (ResultSet rows = statement.getResultSet()) {
                return rows.next() ? String.valueOf(rows.getString(1)) : "";
            }
        }
    }
}
