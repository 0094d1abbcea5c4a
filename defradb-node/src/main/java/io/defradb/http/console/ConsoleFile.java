package io.defradb.http.console;

import io.defradb.http.Response;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Loads a static file (HTML, CSS, JavaScript) of the node's web console from the class path as an
 * HTTP response. Only the console's own files and the listed libraries can be requested.
 */
final class ConsoleFile {
  private static final String WEB_JARS = "META-INF/resources/webjars/";
  private static final Pattern NAME = Pattern.compile("([a-z]+/)?[a-z-]+\\.(html|css|js)");
  private static final Map<String, String> LIBRARIES =
      Map.ofEntries(
          Map.entry("papaparse.js", WEB_JARS + "papaparse/5.5.3/papaparse.min.js"),
          Map.entry("graphiql.css", WEB_JARS + "graphiql/2.4.7/graphiql.min.css"),
          Map.entry("graphiql.js", WEB_JARS + "graphiql/2.4.7/graphiql.min.js"),
          Map.entry("react.js", WEB_JARS + "react/18.3.1/umd/react.production.min.js"),
          Map.entry("react-dom.js", WEB_JARS + "react-dom/18.3.1/umd/react-dom.production.min.js"));

  private ConsoleFile() {}

  /**
   * Returns a file, or 404 for an unknown name. Files are not cached, because requests for them are
   * rare.
   */
  static Response answer(String name) {
    if (!NAME.matcher(name).matches()) {
      return Response.unknownPath();
    }
    String resource = LIBRARIES.getOrDefault(name, "io/defradb/http/console/" + name);
    try (InputStream stream = ConsoleFile.class.getClassLoader().getResourceAsStream(resource)) {
      if (stream == null) {
        return Response.unknownPath();
      }
      byte[] bytes = stream.readAllBytes();
      return new Response.Buffered(200, contentType(name), bytes, bytes.length);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String contentType(String name) {
    String kind = name.substring(name.lastIndexOf('.') + 1);
    return switch (kind) {
      case "html" -> "text/html; charset=utf-8";
      case "css" -> "text/css; charset=utf-8";
      default -> "text/javascript; charset=utf-8";
    };
  }
}
