package io.defradb.http.acme;

import io.defradb.retry.Backoff;
import java.io.IOException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.shredzone.acme4j.Account;
import org.shredzone.acme4j.AccountBuilder;
import org.shredzone.acme4j.Authorization;
import org.shredzone.acme4j.Order;
import org.shredzone.acme4j.Problem;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.Status;
import org.shredzone.acme4j.challenge.Http01Challenge;
import org.shredzone.acme4j.exception.AcmeException;

/**
 * Runs one ACME order: it logs in, proves control of the domains, and stores the certificate with a
 * new key.
 */
record CertificateOrder(
    AcmeSettings settings,
    AcmeFiles files,
    OrderAttempts backoff,
    InstantSource clock,
    ThreadFactory threads) {
  private static final Duration WAIT_MAX = Duration.ofMinutes(2);
  private static final Backoff POLLS =
      Backoff.doubling(Duration.ofMillis(250), Duration.ofSeconds(4));

  X509Certificate run(Session session)
      throws AcmeException, IOException, GeneralSecurityException, InterruptedException {
    Order order;
    try (var server = new ChallengeServer(settings.challengeAddress(), threads)) {
      Account account = logIn(session);
      backoff.recordOrder();
      order = account.newOrder().domains(settings.domains()).create();
      for (Authorization authorization : order.getAuthorizations()) {
        if (authorization.getStatus() == Status.PENDING) {
          Http01Challenge challenge =
              authorization
                  .findChallenge(Http01Challenge.class)
                  .orElseThrow(
                      () -> new AcmeException("the authority offers no HTTP-01 challenge"));
          server.publish(challenge.getToken(), challenge.getAuthorization());
          if (challenge.getStatus() == Status.PENDING) { // an interrupted order may have sent it
            challenge.trigger();
          }
        }
      }
      awaitStatus(order, Status.READY);
    }
    KeyPair key = AcmeFiles.generateKey();
    order.execute(SigningRequest.encode(settings.domains(), key));
    awaitStatus(order, Status.VALID);
    List<X509Certificate> chain = order.getCertificate().getCertificateChain();
    files.storeCertificate(key, chain);
    return chain.getFirst();
  }

  /** Finds or creates the account of the stored key, and updates its contact. */
  private Account logIn(Session session)
      throws AcmeException, IOException, GeneralSecurityException {
    List<URI> contacts =
        settings.email().isEmpty() ? List.of() : List.of(URI.create("mailto:" + settings.email()));
    var builder = new AccountBuilder().agreeToTermsOfService().useKeyPair(files.accountKey());
    contacts.forEach(builder::addContact);
    Account account = builder.create(session);
    if (!account.getContacts().containsAll(contacts)) {
      var changed = account.modify();
      changed.getContacts().clear();
      contacts.forEach(changed::addContact);
      changed.commit();
    }
    return account;
  }

  /**
   * Polls the order. Each poll follows a pause, because the authority works in the background and
   * is not ready directly after a request.
   */
  private void awaitStatus(Order order, Status expected)
      throws AcmeException, InterruptedException {
    long deadline = System.nanoTime() + WAIT_MAX.toNanos();
    long requestedMillis = 0;
    for (int poll = 0; ; poll++) {
      long leftMillis = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
      if (leftMillis <= 0) {
        throw new AcmeException("the authority did not complete the order in time");
      }
      Thread.sleep(Math.min(Math.max(POLLS.step(poll).toMillis(), requestedMillis), leftMillis));
      requestedMillis =
          order.fetch().map(time -> Duration.between(clock.instant(), time).toMillis()).orElse(0L);
      if (order.getStatus() == expected) {
        return;
      }
      if (order.getStatus() == Status.INVALID) {
        throw new AcmeException(rejection(order));
      }
    }
  }

  private static String rejection(Order order) throws AcmeException {
    for (Authorization authorization : order.getAuthorizations()) {
      authorization.fetch();
      Optional<Problem> error =
          authorization.findChallenge(Http01Challenge.class).flatMap(Http01Challenge::getError);
      if (error.isPresent()) {
        return "the authority could not validate "
            + authorization.getIdentifier().getValue()
            + ": "
            + error.get();
      }
    }
    return order.getError().map(Problem::toString).orElse("the authority rejected the order");
  }
}
