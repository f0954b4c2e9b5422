// Connects with the JDBC URL, user and password in its arguments, and creates the table `jdbc`.
import java.sql.Connection;
import java.sql.DriverManager;

public class JdbcUrl {
  public static void main(String[] arguments) throws Exception {
    try (Connection connection = DriverManager.getConnection(arguments[0], arguments[1], arguments[2])) {
      connection.createStatement().execute("CREATE TABLE jdbc (id INT PRIMARY KEY)");
    }
  }
}
