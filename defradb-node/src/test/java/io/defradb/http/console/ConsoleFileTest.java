package io.defradb.http.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.document.FieldKind;
import io.defradb.http.Response;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ConsoleFileTest {
  private static final Pattern LINK =
      Pattern.compile("(?:href|src)=\"console/([^\"]+)\"|from '(\\.[^']+)'");

  @Test
  void givenThePage_whenItsLinksAreFollowed_thenEveryFileIsThere() {
    Set<String> found = new HashSet<>();
    var open =
        new ArrayDeque<String>(
            Set.of(
                "index.html",
                "graphiql.css",
                "graphiql.js",
                "react.js",
                "react-dom.js",
                "papaparse.js"));
    while (!open.isEmpty()) {
      String name = open.remove();
      if (found.add(name)) {
        Response response = ConsoleFile.answer(name);
        assertThat(response.status()).as(name).isEqualTo(200);
        Matcher links = LINK.matcher(text(response));
        while (links.find()) {
          open.add(
              links.group(1) == null
                  ? URI.create(name).resolve(links.group(2)).toString()
                  : links.group(1));
        }
      }
    }
    assertThat(found).contains("ui/controls.css", "history/graph.js", "transfer/formulas.js");
  }

  @Test
  void givenANameThatIsNoneOfItsFiles_whenQueried_thenThereIsNothing() {
    assertThat(ConsoleFile.answer("../index.html").status()).isEqualTo(404);
    assertThat(ConsoleFile.answer("ui/../index.html").status()).isEqualTo(404);
    assertThat(ConsoleFile.answer("package-info.class").status()).isEqualTo(404);
  }

  @ParameterizedTest
  @MethodSource("io.defradb.document.FieldKind#ofSchemas")
  void givenAKindOfField_whenItsNumberIsShown_thenItHasItsName(FieldKind kind) {
    assertThat(text(ConsoleFile.answer("api/catalog.js")))
        .contains(" " + kind.number() + ": '" + kind.sdl() + "'");
  }

  private static String text(Response response) {
    return new String(((Response.Buffered) response).bytes(), StandardCharsets.UTF_8);
  }
}
