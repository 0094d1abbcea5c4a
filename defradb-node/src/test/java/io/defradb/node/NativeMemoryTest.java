package io.defradb.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class NativeMemoryTest {
  private static final int BLOCK_BYTES = 64 << 10;
  private static final int BLOCKS = 2_000;

  @Test
  void givenANode_whenALargeBlockWasFreed_thenLaterOnesAreStillReturned() throws Exception {
    assumeTrue(isReturned().equals("false"), "the C library is not glibc");
    assertThat(isReturned("node")).isEqualTo("true");
  }

  /** Runs the program in a new process. */
  private static String isReturned(String... arguments) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of(
            "--enable-native-access=ALL-UNNAMED", "-cp", System.getProperty("java.class.path")));
    command.add(LargeBlockProgram.class.getName());
    command.addAll(List.of(arguments));
    var builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
    builder.environment().keySet().removeIf(name -> name.startsWith("MALLOC_"));
    Process program = builder.start();
    String printed = new String(program.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(program.waitFor()).isZero();
    return printed.strip();
  }

  /** One block in a hundred stays in use, so that the C library returns no memory automatically. */
  @Test
  void givenFreedNativeMemory_whenTheProcessHasGrown_thenTheSystemGetsItBack() throws Throwable {
    assumeTrue(NativeMemory.residentBytes() > 0, "the system does not say what a process holds");
    var memory = new NativeMemory();
    memory.run();
    List<Long> blocks = new ArrayList<>();
    for (int i = 0; i < BLOCKS; i++) {
      blocks.add(Malloc.allocate(BLOCK_BYTES));
    }
    for (int i = 0; i < BLOCKS; i++) {
      if (i % 100 != 99) {
        Malloc.free(blocks.get(i));
      }
    }
    long before = NativeMemory.residentBytes();

    memory.run();

    assertThat(before - NativeMemory.residentBytes()).isGreaterThan(BLOCKS / 2L * BLOCK_BYTES);
    for (int i = 99; i < BLOCKS; i += 100) {
      Malloc.free(blocks.get(i));
    }
  }
}
