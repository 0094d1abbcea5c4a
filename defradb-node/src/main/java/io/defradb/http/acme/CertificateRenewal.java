package io.defradb.http.acme;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.logging.Loggers;
import io.defradb.logging.TaskFailures;
import io.defradb.retry.Backoff;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.channels.UnresolvedAddressException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;
import org.shredzone.acme4j.exception.AcmeException;
import org.slf4j.Logger;

/**
 * Keeps a current certificate in {@link AcmeSettings#certificateFile}. It renews the certificate
 * after two thirds of its lifetime, and leaves the file unchanged if that fails.
 */
public final class CertificateRenewal implements AutoCloseable {
  private static final Logger LOG = Loggers.get("http");

  /** The longest sleep. The clock may be corrected, and the machine may be suspended. */
  private static final long CHECK_MILLIS = 60_000;

  /** The pauses after failures that did not reach an order, such as a network error. */
  private static final Backoff PAUSES =
      Backoff.doubling(Duration.ofSeconds(5), Duration.ofHours(1));

  private static final long STOP_MILLIS_MAX = 2_000;

  private final AcmeSettings settings;
  private final InstantSource clock;
  private final ThreadFactory threads;
  private final AcmeFiles files;
  private final OrderAttempts backoff;
  private final AtomicLong failures = new AtomicLong();
  private Instant due = Instant.EPOCH;
  private int postponements;
  private @Nullable Thread thread;
  private volatile boolean isClosed;

  private CertificateRenewal(AcmeSettings settings, InstantSource clock, ThreadFactory threads) {
    this.settings = settings;
    this.clock = clock;
    this.threads = threads;
    this.files = new AcmeFiles(settings);
    this.backoff = new OrderAttempts(settings.attemptsFile(), clock);
  }

  /**
   * Obtains a certificate unless one is stored. With a stored certificate, even an expired one, it
   * does not contact the authority.
   *
   * @throws DefraException INVALID_CONFIG with the reason why there is no certificate
   */
  public static CertificateRenewal open(
      AcmeSettings settings, InstantSource clock, ThreadFactory threads) {
    var renewal = new CertificateRenewal(settings, clock, threads);
    renewal.files.certificate().ifPresentOrElse(renewal::adopt, renewal::obtainFirst);
    return renewal;
  }

  private void obtainFirst() {
    if (!isBackingOff()) {
      attempt();
    }
    if (files.certificate().isEmpty()) {
      var error =
          new DefraException(
              ErrorCode.INVALID_CONFIG,
              "cannot obtain a TLS certificate",
              "Directory",
              settings.directory(),
              "Reason",
              backoff.lastError());
      throw isBackingOff() ? error.with("RetryAfter", roundUp(backoff.notBefore())) : error;
    }
  }

  private boolean isBackingOff() {
    return clock.instant().isBefore(backoff.notBefore());
  }

  /**
   * Starts the thread that renews the certificate.
   *
   * @param reload makes the servers read the file again
   * @param taskFailures counts the errors that are not failed orders
   */
  public synchronized void start(Runnable reload, TaskFailures taskFailures) {
    thread = threads.newThread(() -> run(reload, taskFailures));
    thread.start();
  }

  private void run(Runnable reload, TaskFailures taskFailures) {
    Runnable round =
        () -> {
          if (renewIfDue()) {
            reload.run();
          }
        };
    try {
      while (!isClosed) {
        long millis =
            taskFailures.run("Renewing the TLS certificate", round)
                ? Duration.between(clock.instant(), nextAttempt()).toMillis()
                : CHECK_MILLIS;
        if (!isClosed) { // acme4j clears the interrupt of a request
          Thread.sleep(Math.clamp(millis, 1L, CHECK_MILLIS));
        }
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  Instant nextAttempt() {
    return Collections.max(List.of(due, backoff.notBefore()));
  }

  /** Returns whether a renewal was due and has succeeded. */
  boolean renewIfDue() {
    if (clock.instant().isBefore(nextAttempt())) {
      return false;
    }
    boolean isRenewed = attempt();
    if (!isRenewed && !isClosed) {
      failures.incrementAndGet();
      LOG.atError()
          .addKeyValue("Error", backoff.lastError())
          .addKeyValue("NextAttempt", roundUp(nextAttempt()))
          .log("Renewing the TLS certificate failed, keeping the previous certificate");
    }
    return isRenewed;
  }

  private boolean attempt() {
    LOG.atInfo()
        .addKeyValue("Domains", String.join(",", settings.domains()))
        .log("Requesting a TLS certificate");
    var connector = new AuthorityConnector(settings, clock);
    try {
      adopt(
          new CertificateOrder(settings, files, backoff, clock, threads)
              .run(connector.openSession()));
      postponements = 0;
      if (clock.instant().isBefore(due)) {
        backoff.recordSuccess();
      } else { // the backoff stays, or the node would order certificates in a loop
        LOG.warn("The new TLS certificate is already due for renewal; check the node's clock");
      }
      return true;
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    } catch (AcmeException | IOException | GeneralSecurityException | RuntimeException failure) {
      postpone(reason(failure), connector.retryAfter());
    }
    return false;
  }

  private void adopt(X509Certificate certificate) {
    Instant end = certificate.getNotAfter().toInstant();
    due = end.minus(Duration.between(certificate.getNotBefore().toInstant(), end).dividedBy(3));
    LOG.atInfo()
        .addKeyValue("Directory", settings.directory())
        .addKeyValue("Expiry", end)
        .addKeyValue("Renewal", roundUp(due))
        .log("Using a TLS certificate from ACME");
  }

  private void postpone(String reason, @Nullable Instant retryAfter) {
    due = clock.instant().plus(PAUSES.step(postponements++));
    try {
      backoff.recordFailure(reason, retryAfter);
    } catch (IOException unwritable) {
      LOG.atWarn()
          .addKeyValue("Error", unwritable.getMessage())
          .log("Cannot record the failed request for a TLS certificate");
    }
  }

  /** Joins the messages of all causes, because acme4j itself only says "Network error". */
  private static String reason(Throwable failure) {
    var text = new StringJoiner(": ");
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      String message =
          switch (cause) {
            case UnresolvedAddressException _ -> "no such host";
            case SSLHandshakeException _ ->
                "the TLS handshake with the authority failed (see --acme-ca-file): "
                    + cause.getMessage();
            case ConnectException refused when refused.getMessage() == null ->
                "cannot connect to the authority";
            default -> cause.getMessage();
          };
      if (message != null && !text.toString().contains(message)) {
        text.add(message);
      }
    }
    return text.length() == 0 ? failure.toString() : text.toString();
  }

  private static Instant roundUp(Instant time) {
    return time.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
  }

  /** Returns the number of failed renewals since the start. */
  public long failures() {
    return failures.get();
  }

  /** Stops renewing, and abandons a running order. */
  @Override
  public synchronized void close() {
    isClosed = true;
    if (thread != null) {
      thread.interrupt();
      try {
        thread.join(STOP_MILLIS_MAX);
      } catch (InterruptedException stop) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
