package app;

import io.defradb.embedded.EmbeddedDatabase;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;

/** Syncs a signed document from a database on disk to another database, over QUIC. */
public class Main {
  public static void main(String[] args) throws Exception {
    Path data = Files.createTempDirectory(Path.of("."), "data");
    byte[] key = HexFormat.of().parseHex("5e".repeat(32));
    try (var first = EmbeddedDatabase.builder().directory(data).signingKey(key).open();
        var second = EmbeddedDatabase.builder().open()) {
      first.addSchema("type Lake { name: String }");
      first.collection("Lake").create(Map.of("name", "Baikal"));
      var source = first.sync().listen("/ip4/127.0.0.1/udp/0/quic-v1").push("Lake").start();
      var sync = second.sync().with(source.addresses().get(0)).pull("Lake").start();
      sync.awaitSynced(Duration.ofMinutes(1));
      System.out.println(second.execute("{ Lake { name } }"));
      // The class of this report is in a module that the program does not name.
      System.out.println(second.retention().storage().toString());
    }
  }
}
