package io.defradb.distribution;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Turns the classes of DefraDB and of its libraries into one Java module, which {@code jlink} can
 * link into the runtime of a release package.
 */
final class ProgramModule {
  /** The name by which the launchers start the program. */
  static final String NAME = "io.defradb";

  /**
   * The module is open, because lenses are compiled to classes outside of it. It declares the
   * services that the libraries search.
   */
  private static final String DECLARATION =
      """
      open module %s {
        requires java.logging;
        requires java.management;
        requires java.naming;
        requires java.net.http;
        requires java.sql;
        requires java.xml;
        requires jdk.jfr;
        requires jdk.management;
        requires jdk.net;
        requires jdk.security.auth;
        requires jdk.unsupported;

        uses ch.qos.logback.classic.spi.Configurator;
        uses io.grpc.LoadBalancerProvider;
        uses io.grpc.NameResolverProvider;
        uses org.freedesktop.dbus.spi.message.ISocketProvider;
        uses org.freedesktop.dbus.spi.transport.ITransportProvider;
        uses org.shredzone.acme4j.provider.ChallengeProvider;
        uses org.slf4j.spi.SLF4JServiceProvider;

        provides io.grpc.LoadBalancerProvider with io.grpc.internal.PickFirstLoadBalancerProvider;
        provides io.grpc.NameResolverProvider with io.grpc.internal.DnsNameResolverProvider;
        provides org.freedesktop.dbus.spi.transport.ITransportProvider
            with org.freedesktop.dbus.transport.jre.NativeTransportProvider;
        provides org.slf4j.spi.SLF4JServiceProvider
            with ch.qos.logback.classic.spi.LogbackServiceProvider;
      }
      """
          .formatted(NAME);

  private ProgramModule() {}

  /**
   * Returns the jar of the module. Its files are sorted, so that two builds are equal.
   *
   * @param classes folder with all classes and resources
   * @param work folder for the jar and the declaration's source
   */
  static Path create(Path classes, Path work) throws IOException {
    Path source = Files.writeString(work.resolve("module-info.java"), DECLARATION);
    JdkTool.run("javac", List.of("-d", classes.toString(), source.toString()));
    Path jar = work.resolve(NAME + ".jar");
    JdkTool.run(
        "jar",
        List.of("--create", "-0", "-M", "--file", jar.toString(), "-C", classes.toString(), "."));
    return jar;
  }
}
