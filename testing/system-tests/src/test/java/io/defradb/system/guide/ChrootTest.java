package io.defradb.system.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a node in a root folder that is no mount point, like one made by debootstrap. */
@Tag("slow")
class ChrootTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  /**
   * Runs a command in a new root that shows the machine's folders, except one. The mounts exist
   * only in the namespace of that command.
   */
  private static final String ENTER =
      """
      left_out=$1 && shift && mkdir root || exit 1
      for folder in /*; do
        if [ -L "$folder" ]; then
          cp -P "$folder" root
        elif [ -d "$folder" ] && [ "$folder" != "$left_out" ]; then
          mkdir "root$folder" && mount --rbind "$folder" "root$folder"
        fi
      done
      exec chroot root "$@"
      """;

  @TempDir Path home;

  @ParameterizedTest
  @ValueSource(strings = {"nothing", "/proc"})
  void givenAChroot_whenANodeStartsInIt_thenItStoresAndErasesDocuments(String leftOut)
      throws Exception {
    try (var user = new Newcomer(home)) {
      assumeTrue(user.type("unshare --mount chroot / true").code() == 0, "no right to chroot");
      Files.writeString(home.resolve("enter"), ENTER);
      String url = " --url 127.0.0.1:" + user.port;

      user.start(
          "unshare --mount sh enter "
              + leftOut
              + " env DEFRA_KEYRING_SECRET=secret defradb start --rootdir /node-in-chroot"
              + " --p2paddr /ip4/127.0.0.1/tcp/0"
              + url);
      user.succeed("defradb client schema add 'type User { name: String }'" + url);
      String create = "'mutation { create_User(input: {name: \"Bob\"}) { name } }'";

      assertThat(user.succeed("defradb client query " + create + url).out()).contains("\"Bob\"");
      String erase = "defradb client erase -c User --filter '{name: {_eq: \"Bob\"}}' --yes" + url;
      String order = JSON.readTree(user.succeed(erase).out()).findValue("order").asText();
      await()
          .atMost(Duration.ofMinutes(1))
          .until(
              () -> JSON.readTree(user.succeed("defradb client erase status " + order + url).out()),
              status -> status.path("complete").asBoolean());
      assertThat(user.stop()).isZero();
      assertThat(home.resolve("root/node-in-chroot/data")).isNotEmptyDirectory();
    }
  }
}
