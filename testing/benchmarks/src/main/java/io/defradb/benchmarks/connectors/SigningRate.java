package io.defradb.benchmarks.connectors;

import io.defradb.crypto.KeyType;
import io.defradb.crypto.PrivateKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Measures how many digital signatures per second this machine creates on all cores, as a baseline
 * for the throughput of signed writes in the connector benchmark. It uses the node's default key,
 * without other load.
 */
final class SigningRate {

  private static final Duration WARM_UP = Duration.ofSeconds(1);
  private static final Duration MEASURED = Duration.ofSeconds(3);
  private static final int MESSAGE_BYTES = 180;

  private SigningRate() {}

  /**
   * The result.
   *
   * @param perSecond rate of all cores together
   * @param cpuMicros CPU time of one signature, which is more reliable on a busy machine
   */
  record Rate(double perSecond, double cpuMicros) {}

  static Rate measure() throws InterruptedException {
    int cores = Runtime.getRuntime().availableProcessors();
    ExecutorService threads = Executors.newFixedThreadPool(cores);
    try {
      sign(threads, cores, WARM_UP);
      var cpu = new CpuMeter(Map.of());
      long signed = sign(threads, cores, MEASURED);
      double cpuMicros = cpu.microsFor(signed).getOrDefault("driver", Double.NaN);
      return new Rate(signed / (MEASURED.toNanos() / 1e9), cpuMicros);
    } catch (ExecutionException e) {
      throw new IllegalStateException("signing failed", e);
    } finally {
      threads.shutdownNow();
    }
  }

  private static long sign(ExecutorService threads, int cores, Duration time)
      throws InterruptedException, ExecutionException {
    long end = System.nanoTime() + time.toNanos();
    List<Callable<Long>> work = new ArrayList<>();
    for (int core = 0; core < cores; core++) {
      PrivateKey key = PrivateKey.generate(KeyType.SECP256K1, new SplittableRandom(core));
      work.add(() -> signUntil(end, key));
    }
    long signed = 0;
    for (Future<Long> part : threads.invokeAll(work)) {
      signed += part.get();
    }
    return signed;
  }

  private static long signUntil(long end, PrivateKey key) {
    byte[] message = new byte[MESSAGE_BYTES];
    long signed = 0;
    while (System.nanoTime() < end) {
      message[0] = (byte) signed;
      message[1] =
          key.sign(message)[8]; // depends on the previous one, so that the compiler removes nothing
      signed++;
    }
    return signed;
  }
}
