package io.defradb.system.guide;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends the signals of terminals and supervisors to a node that the launcher has started. */
@Tag("slow")
class SignalsTest {
  private static final String CLOSING = "Received interrupt; shutting down...";

  @TempDir Path home;
  private Newcomer newcomer;
  private String start;

  @BeforeEach
  void arrive() throws Exception {
    newcomer = new Newcomer(home);
    start = "defradb start --no-p2p --url 127.0.0.1:" + newcomer.port;
    Files.writeString(home.resolve(".env"), "DEFRA_KEYRING_SECRET=a secret\n");
  }

  @AfterEach
  void leave() {
    newcomer.close();
  }

  @Test
  void givenANode_whenSeveralSignalsArriveTogether_thenItClosesOnceAndSucceeds() throws Exception {
    Path log = newcomer.start(start);

    newcomer.signal("STOP", "INT", "TERM", "HUP", "CONT");

    assertThat(newcomer.awaitEnd()).isZero();
    assertThat(Files.readString(log)).containsOnlyOnce(CLOSING).doesNotContain("\tat ");
  }

  @Test
  void givenANodeUnderNohup_whenItsTerminalCloses_thenItGoesOnServing() throws Exception {
    Path log = newcomer.start("nohup " + start);

    newcomer.signal("HUP");

    newcomer.succeed("defradb client schema add 'type User { name: String }'");
    assertThat(Files.readString(log)).doesNotContain(CLOSING);
    assertThat(newcomer.stop()).isZero();
  }

  @Test
  void givenAStartThatHangs_whenASignalArrives_thenTheProcessEndsWithItsCode() throws Exception {
    newcomer.succeed("mkdir -p .defradb/keys && mkfifo .defradb/keys/encryption-key");
    Newcomer.awaitText(newcomer.keepRunning(start), "Starting DefraDB");

    assertThat(newcomer.stop()).isEqualTo(128 + 15);
  }
}
