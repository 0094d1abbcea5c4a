package io.defradb.interop;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.testing.BrokerSettings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import kafka.tools.StorageTool;
import org.apache.kafka.common.utils.Time;

/** A real Kafka broker in this process. */
public final class KafkaBroker implements AutoCloseable {
  private final String address;
  private final KafkaRaftServer server;

  public KafkaBroker(Path folder) throws IOException {
    var settings = BrokerSettings.in(folder);
    address = settings.address();
    String[] format = {
      "format", "--cluster-id", "ZGVmcmFkYi1pbnRlcm9wLTA", "--config", settings.write().toString()
    };
    var output = new ByteArrayOutputStream();
    int code = StorageTool.execute(format, new PrintStream(output, true, StandardCharsets.UTF_8));
    assertThat(code).as(output.toString(StandardCharsets.UTF_8)).isZero();
    server = new KafkaRaftServer(KafkaConfig.fromProps(settings.properties()), Time.SYSTEM);
    server.startup();
  }

  /** Returns {@code host:port}. */
  public String address() {
    return address;
  }

  @Override
  public void close() {
    server.shutdown();
    server.awaitShutdown();
  }
}
