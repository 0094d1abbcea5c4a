package io.defradb.connect.iceberg;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test an empty lake, and a topic with two partitions. */
abstract class LakeFixture {
  /** The documents a and c are in partition 1, b and d in partition 0. */
  final TestTopic topic = new TestTopic("shop.User", 2);

  TestLake lake;

  @BeforeEach
  void open(@TempDir Path folder) {
    lake = new TestLake(folder);
  }

  @AfterEach
  void close() {
    lake.close();
  }

  static long metric(String attribute) throws JMException {
    var name =
        new ObjectName("io.defradb:type=connector-metrics,context=iceberg,server=lake,task=0");
    return (Long) ManagementFactory.getPlatformMBeanServer().getAttribute(name, attribute);
  }
}
