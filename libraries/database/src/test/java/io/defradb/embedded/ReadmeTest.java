package io.defradb.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ReadmeTest {
  private static final Pattern PROGRAM = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
  private static final Pattern OUTPUT = Pattern.compile("It prints `(.*?)`");

  @TempDir Path folder;

  private static String find(Pattern pattern, String page) {
    Matcher matcher = pattern.matcher(page);
    assertThat(matcher.find()).isTrue();
    return matcher.group(1);
  }

  @Test
  void givenTheProgramOfTheReadme_whenItRunsTwice_thenItPrintsWhatThePageSays() throws Exception {
    String page = Files.readString(Path.of("README.md"));
    Path source = Files.writeString(folder.resolve("Lakes.java"), find(PROGRAM, page));
    String classPath = System.getProperty("java.class.path");
    int result =
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, "--release", "25", "-cp", classPath, source.toString());
    assertThat(result).isZero();

    for (int run = 0; run < 2; run++) {
      Process program = JavaProgram.start(folder, "Lakes");
      String printed =
          new String(program.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
      assertThat(program.waitFor()).isZero();
      assertThat(printed).isEqualTo(find(OUTPUT, page));
    }
  }
}
