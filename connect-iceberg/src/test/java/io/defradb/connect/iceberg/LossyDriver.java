package io.defradb.connect.iceberg;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.Properties;
import java.util.function.BooleanSupplier;

/** H2 for {@code jdbc:lossy:} addresses, with updates whose response a test can lose. */
final class LossyDriver extends org.h2.Driver {
  static volatile BooleanSupplier losesResponse = () -> false;

  static {
    try {
      DriverManager.registerDriver(new LossyDriver());
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  static String url(String database) {
    return "jdbc:lossy:mem:" + database + ";DATABASE_TO_LOWER=TRUE";
  }

  @Override
  public Connection connect(String url, Properties properties) throws SQLException {
    return url.startsWith("jdbc:lossy:")
        ? lossy(Connection.class, super.connect(url.replace("lossy", "h2"), properties))
        : null;
  }

  private static <T> T lossy(Class<T> type, T target) {
    return type.cast(
        Proxy.newProxyInstance(
            LossyDriver.class.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              Object result;
              try {
                result = method.invoke(target, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
              if (method.getName().equals("executeUpdate") && losesResponse.getAsBoolean()) {
                throw new SQLTransientConnectionException("The response was lost");
              }
              return result instanceof PreparedStatement statement
                  ? lossy(PreparedStatement.class, statement)
                  : result;
            }));
  }
}
