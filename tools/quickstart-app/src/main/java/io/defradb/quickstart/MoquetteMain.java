package io.defradb.quickstart;

import io.moquette.broker.Server;
import java.io.File;
import java.io.IOException;

/** Runs the MQTT broker Moquette with the configuration file that is the only argument. */
public final class MoquetteMain {

  private MoquetteMain() {}

  public static void main(String[] arguments) throws IOException {
    new Server().startServer(new File(arguments[0]));
  }
}
