import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLIntegrityConstraintViolationException;
import java.sql.Statement;

/** A sample lending library application that uses MariaDB Connector/J. Arguments: HOST PORT USER PASSWORD. */
public class JavaApp {
  static void check(boolean condition, String message) {
    if (!condition) throw new IllegalStateException(message);
  }

  public static void main(String[] args) throws Exception {
    String url = "jdbc:mariadb://" + args[0] + ":" + args[1] + "/";
    for (String options : new String[] {"?useServerPrepStmts=true", "?rewriteBatchedStatements=true"}) {
      try (Connection db = DriverManager.getConnection(url + options, args[2], args[3]);
          Statement statement = db.createStatement()) {
        statement.execute("DROP DATABASE IF EXISTS app_java");
        statement.execute("CREATE DATABASE app_java CHARACTER SET utf8mb4");
        db.setCatalog("app_java");
        statement.execute("CREATE TABLE loan (id BIGINT AUTO_INCREMENT PRIMARY KEY, reader VARCHAR(30) UNIQUE, fee DECIMAL(8,2))");
        PreparedStatement insert =
            db.prepareStatement("INSERT INTO loan (reader, fee) VALUES (?, ?)", Statement.RETURN_GENERATED_KEYS);
        for (int i = 0; i < 20; i++) {
          insert.setString(1, "Ann 📚 " + i);
          insert.setBigDecimal(2, new BigDecimal("1.25"));
          insert.addBatch();
        }
        check(insert.executeBatch().length == 20, "wrong number of batch results");
        db.setAutoCommit(false);
        statement.executeUpdate("DELETE FROM loan WHERE id > 10");
        db.rollback();
        ResultSet sum = statement.executeQuery("SELECT SUM(fee), MAX(reader) FROM loan");
        check(sum.next() && sum.getBigDecimal(1).equals(new BigDecimal("25.00")), "wrong sum of fees");
        check(sum.getString(2).equals("Ann 📚 9"), "wrong maximum reader name");
        try {
          statement.execute("INSERT INTO loan (reader) VALUES ('Ann 📚 1')");
          check(false, "a duplicate reader was accepted");
        } catch (SQLIntegrityConstraintViolationException error) {
          check(error.getErrorCode() == 1062, "wrong error number for a duplicate reader");
        }
        ResultSet columns = db.getMetaData().getColumns("app_java", null, "loan", "%");
        int count = 0;
        while (columns.next()) count++;
        check(count == 3, "wrong number of columns");
        statement.execute("DROP DATABASE app_java");
      }
    }
    System.out.println("ok");
  }
}
