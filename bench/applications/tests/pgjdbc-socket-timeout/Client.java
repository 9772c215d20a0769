import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;

/** A query fails if the server is silent for longer than socketTimeout. */
public class Client {
    private static final String URL = "jdbc:postgresql://127.0.0.1/postgres?user=postgres&socketTimeout=2&loginTimeout=5";

    private static void query(Connection connection) {
        try (var statement = connection.createStatement()) {
            statement.execute("SELECT now()");
        } catch (SQLException e) {
            System.out.println(e);
        }
    }

    private static void request(Connection connection) throws Exception {
        var thread = new Thread(() -> query(connection));
        thread.start();
        // Single seconds, so that a stall of this process is not taken for a hang.
        for (int i = 0; i < 20 && thread.isAlive(); i++) {
            thread.join(1000);
        }
        if (thread.isAlive()) {
            Control.fail("a query hangs despite socketTimeout");
        }
    }

    private static Connection firstConnection() throws InterruptedException {
        while (true) {
            try {
                return DriverManager.getConnection(URL);
            } catch (SQLException e) {
                System.out.println(e);
                Thread.sleep(1000);
            }
        }
    }

    public static void main(String[] args) throws Exception {
        var connection = firstConnection();
        Control.setupComplete();
        for (int i = 0; i < 10; i++) {
            try {
                if (connection.isClosed()) {
                    connection = DriverManager.getConnection(URL);
                }
                request(connection);
            } catch (SQLException e) {
                System.out.println(e);
            }
            Thread.sleep(1000);
        }
    }
}
