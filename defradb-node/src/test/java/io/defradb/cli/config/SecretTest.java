package io.defradb.cli.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.cli.InProcessCli;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Creates and opens keyrings with secrets that the syntax of the secret file would alter. */
@Tag("slow")
class SecretTest {
  private static final String VARIABLE = "DEFRA_KEYRING_SECRET";
  private static final String GENERATE = "keyring import some-key 0102";
  private static final String OPEN = "keyring export some-key";

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "zq$XW1",
        "$XW1",
        "\"zq${XW1}\"",
        "zq$SHORT",
        "\"zq\\tXW1\"",
        "'zq'XW1",
        "'zq'#XW1",
        "\"zq\\\"\""
      })
  void givenASecretThatLosesAPart_whenAKeyringIsCreated_thenItIsRejected(String written)
      throws Exception {
    assertThat(withFile(written).run(GENERATE).error())
        .contains(VARIABLE + " in .env", "single quotes")
        .doesNotContain("zq", "XW1");
    assertThat(folder.resolve(".defradb/keys")).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "'a$B #\\t\" ' | `a$B #\\t\" ` | false",
        "a#b c\\d$e'\" | a#b c\\d$e'\" | false",
        "`a${WHOLE}\r\n` | ab | false",
        "'a' # mine | a | false",
        "a #b | a | true",
        "`a ` | a | true",
        "a\\$B | a$B | true",
        "\"a\\\\b\" | a\\b | true",
      })
  void givenValidSyntax_whenAKeyringIsCreated_thenOnlyAnAlterationIsReported(
      String written, String value, boolean isAltered) throws Exception {
    String err = withFile(written).run(GENERATE).ok().err();

    assertThat(err.contains("not used as it is written")).as(err).isEqualTo(isAltered);
    assertThat(withEnvironment(value).run(OPEN).ok().err()).isEmpty();
  }

  @Test
  void givenAKeyringUnderAShortenedSecret_whenItsWarningsAreFollowed_thenItHasTheCompleteOne()
      throws Exception {
    withEnvironment("zq").run(GENERATE).ok();

    for (String written : new String[] {"zq$XW1", "'zq$XW1'"}) {
      assertThat(withFile(written).run(OPEN).ok().err())
          .containsOnlyOnce("keyring change-secret")
          .doesNotContain("zq", "XW1");
    }
    withFile("'zq$XW1'")
        .run("zq$XW1".getBytes(StandardCharsets.UTF_8), "keyring change-secret -")
        .ok();

    assertThat(withFile("'zq$XW1'").run(OPEN).ok().err()).isEmpty();
    assertThat(withFile("zq$XW1").run(OPEN).ok().err()).contains("single quotes");
    withEnvironment("zq").run(OPEN).error();
  }

  @Test
  void givenOtherShortenedVariables_whenRead_thenOnlyThoseOfTheProductAreReported()
      throws Exception {
    Files.writeString(folder.resolve(".env"), "AWS_SECRET_ACCESS_KEY=zq$XW1\nOTHER=a$B\n");

    assertThat(withEnvironment("secret").run(GENERATE).ok().err())
        .containsOnlyOnce("AWS_SECRET_ACCESS_KEY in .env")
        .doesNotContain("OTHER", "zq", "XW1");
  }

  @Test
  void givenTypographicQuotes_whenAKeyringIsCreated_thenAWarningSaysThatTheyCount()
      throws Exception {
    assertThat(withFile("\u201czq\u201d").run(GENERATE).ok().err()).contains("typographic quote");
  }

  private InProcessCli withFile(String written) throws IOException {
    Files.writeString(folder.resolve(".env"), "WHOLE=b\nSHORT=a$B\n" + VARIABLE + "=" + written);
    return new InProcessCli(folder, Map.of());
  }

  private InProcessCli withEnvironment(String secret) {
    return new InProcessCli(folder, Map.of(VARIABLE, secret));
  }
}
