package io.defradb.benchmarks.site;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;

/** Programs that take MQTT messages at a site, and carry them to a data center. */
interface Route {

  /** Starts both sides, and returns when published messages will arrive. */
  void start() throws Exception;

  /** Starts the programs of the site again. */
  void restartSite() throws IOException;

  /** Returns a number that grows while readings arrive at the data center. */
  long progress() throws Exception;

  /** Returns the number of each reading as often as the data center has received it. */
  List<Integer> received() throws Exception;

  /**
   * Returns the readings that a subscriber of the site's broker has acknowledged, if it has one.
   */
  default Optional<Set<Integer>> acknowledged() {
    return Optional.empty();
  }

  /** Closes the clients. */
  void stop() throws Exception;

  /** Repeats an action for up to two minutes, until it succeeds. */
  static <T> T retry(Callable<T> action) throws Exception {
    long end = System.nanoTime() + Duration.ofMinutes(2).toNanos();
    while (true) {
      try {
        return action.call();
      } catch (InterruptedException interrupted) {
        throw interrupted;
      } catch (Exception failure) {
        if (System.nanoTime() > end) {
          throw failure;
        }
        Thread.sleep(100);
      }
    }
  }
}
