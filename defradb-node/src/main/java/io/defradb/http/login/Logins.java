package io.defradb.http.login;

import io.defradb.acp.CollectionRights;
import io.defradb.acp.NodeAccess;
import io.defradb.acp.NodeAccess.Permission;
import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.description.Role;
import io.defradb.http.Authenticator;
import io.defradb.http.Credentials;
import io.defradb.http.LocalAdministration;
import io.defradb.http.LoginCheck;
import io.defradb.http.LoginException;
import io.defradb.identity.BearerTokens;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates the callers of a node by every kind of login, and gives them the rights of their
 * roles.
 */
public final class Logins implements LoginCheck {
  private static final String BEARER = "Bearer ";
  private static final String BASIC = "Basic ";

  private final LoginSettings settings;
  private final Authenticator identities;
  private final String nodeDid;
  private final Database database;
  private final Supplier<Map<String, Role>> fleetRoles;
  private final InstantSource clock;
  private final FailedLogins failures;
  private final TrustedProxies proxies;
  private final @Nullable OidcTokens oidc;

  /**
   * Creates the logins of a node.
   *
   * @param identities verifies the tokens that identities sign
   * @param nodeDid empty = the node has no identity
   */
  public Logins(
      LoginSettings settings,
      Authenticator identities,
      String nodeDid,
      Database database,
      Supplier<Map<String, Role>> fleetRoles,
      InstantSource clock) {
    this.settings = settings;
    this.identities = identities;
    this.nodeDid = nodeDid;
    this.database = database;
    this.fleetRoles = fleetRoles;
    this.clock = clock;
    this.failures = new FailedLogins(clock);
    this.proxies = new TrustedProxies(settings.trustedProxies());
    this.oidc = settings.oidc() == null ? null : new OidcTokens(settings.oidc());
  }

  /** Returns the keys and roles as a transaction sees them. */
  public LoginStore store(Transaction transaction) {
    return new LoginStore(transaction.local(), fleetRoles.get(), clock);
  }

  /** Returns whether the tokens of a principal can name roles. */
  public boolean carriesRoles(String principal) {
    return oidc != null && principal.startsWith("did:oidc:");
  }

  @Override
  public boolean isTrustedProxy(InetAddress address) {
    return proxies.contains(address);
  }

  /** Returns whether every caller needs a login. */
  public boolean isRequired() {
    return settings.isRequired();
  }

  @Override
  public boolean isRequiredOf(boolean isLocal) {
    return settings.isRequiredOf(isLocal);
  }

  @Override
  public void requireOfRemote(Principal principal, Permission permission) {
    try (Transaction transaction = database.begin(true)) {
      NodeAccess node = transaction.nodeAccess();
      node.requireEvenIfDisabled(principal, permission, NodeAccess.Scope.NODE);
      boolean isHarmless =
          switch (permission) {
            case METRICS_READ -> true;
            case FEED_CONSUME -> principal.rights().mayRead(CollectionRights.EVERY);
            case FEED_INGEST -> principal.rights().mayWrite(CollectionRights.EVERY);
            default -> false;
          };
      if (node.status() == NodeAccess.Status.NOT_CONFIGURED
          && !isHarmless
          && !isAdministrator(node, principal, false)) {
        throw new DefraException(
            ErrorCode.FORBIDDEN,
            "not authorized to perform operation: from another machine, it needs the administrator's key",
            "Permission",
            permission.word());
      }
    }
  }

  @Override
  public boolean mayBlock() {
    return oidc != null;
  }

  @Override
  public String nodeDid() {
    return nodeDid;
  }

  @Override
  public Credentials login(Attempt attempt) {
    String authorization = attempt.authorization();
    if (authorization != null && !authorization.isEmpty()) {
      String token = token(authorization);
      Supplier<Login> check = () -> verify(token, attempt.host());
      return admit(
          isLimited(token, attempt.isLocal())
              ? failures.check(attempt.address(), check)
              : check.get(),
          attempt.isLocal());
    }
    X509Certificate certificate = attempt.certificate();
    return certificate == null
        ? Credentials.ANONYMOUS
        : admit(CertificateLogin.of(certificate, clock.instant()), attempt.isLocal());
  }

  @Override
  public @Nullable String keyId(Attempt attempt) {
    String authorization = attempt.authorization();
    String id = authorization == null ? null : ApiKey.idOf(token(authorization));
    return id != null && id.chars().allMatch(HexFormat::isHexDigit) ? id : null;
  }

  /**
   * A node that is open to all and has only identities rejects their tokens as the Go node does.
   */
  private boolean isLimited(String token, boolean isLocal) {
    return isRequiredOf(isLocal) || oidc != null || ApiKey.idOf(token) != null;
  }

  /** Returns the token of a header: with or without the word Bearer, or the password of Basic. */
  private static String token(String authorization) {
    if (!authorization.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
      return authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())
          ? authorization.substring(BEARER.length())
          : authorization;
    }
    try {
      String pair =
          new String(
              Base64.getDecoder().decode(authorization.substring(BASIC.length())),
              StandardCharsets.UTF_8);
      return pair.substring(pair.indexOf(':') + 1);
    } catch (IllegalArgumentException notBase64) {
      return authorization;
    }
  }

  private Login verify(String token, String host) {
    String keyId = ApiKey.idOf(token);
    if (keyId != null) {
      return verifyKey(keyId, token);
    }
    Login login = oidc == null ? null : oidc.verify(token, clock.instant());
    if (login == null) {
      Credentials signer = identities.authenticate(BEARER + token, host);
      login = new Login(signer.principal(), signer.login(), Set.of(), signer.validFor(), null);
    }
    Duration max = settings.tokenLifetimeMax();
    Duration validFor = login.validFor();
    if (!max.isZero()
        && (validFor == null || validFor.compareTo(max.plus(BearerTokens.CLOCK_SKEW)) > 0)) {
      throw Login.unfit(
          "the token must expire within " + max.toSeconds() + " seconds: see --token-lifetime");
    }
    return login;
  }

  private Login verifyKey(String id, String token) {
    try (Transaction transaction = database.begin(true)) {
      ApiKey key = store(transaction).key(id);
      if (key == null || !key.matches(token)) {
        throw Login.wrong();
      }
      Instant expires = key.expires();
      return new Login(
          new Principal(key.principal()),
          Credentials.API_KEY,
          Set.of(),
          expires == null ? null : Login.remaining("API key", expires, clock.instant()),
          id);
    }
  }

  private Credentials admit(Login login, boolean isLocal) {
    CollectionRights rights = rights(login, isLocal);
    if (rights == null) {
      throw LoginException.withoutRole(login.principal().did());
    }
    return new Credentials(
        login.principal().with(rights),
        login.validFor(),
        login.kind(),
        () -> rights.equals(rights(login, isLocal)),
        new Retained(
            this,
            new Login(login.principal(), login.kind(), login.roles(), null, login.keyId()),
            isLocal,
            rights));
  }

  /**
   * Tests whether a login has lost none of some rights. It is equal for all requests of that login.
   */
  private record Retained(Logins logins, Login login, boolean isLocal, CollectionRights rights)
      implements BooleanSupplier {
    @Override
    public boolean getAsBoolean() {
      CollectionRights now = logins.rights(login, isLocal);
      return now != null && rights.isWithin(now);
    }
  }

  /**
   * Returns the present rights of a login, or {@code null} if it may not use the node. Anybody can
   * create an identity, so a login alone gives no rights.
   */
  private @Nullable CollectionRights rights(Login login, boolean isLocal) {
    String keyId = login.keyId();
    if (!isRequiredOf(isLocal) && keyId == null) {
      return CollectionRights.ALL;
    }
    try (Transaction transaction = database.begin(true)) {
      LoginStore store = store(transaction);
      ApiKey key = keyId == null ? null : store.key(keyId);
      if (keyId != null && key == null) {
        return null;
      }
      NodeAccess node = transaction.nodeAccess();
      if (!isRequiredOf(isLocal) || isAdministrator(node, login.principal(), isLocal)) {
        return CollectionRights.ALL;
      }
      List<Role> roles =
          store.rolesOf(login.principal().did(), key == null ? login.roles() : key.roles()).stream()
              .map(store::role)
              .filter(Objects::nonNull)
              .toList();
      boolean isKnown = !roles.isEmpty() || key != null || isConnector(node, login.principal());
      return isKnown
          ? CollectionRights.of(union(roles, Role::read), union(roles, Role::write))
          : null;
    }
  }

  /** Disabling node access control for a while must not admit everybody who can sign a token. */
  private static boolean isAdministrator(NodeAccess node, Principal principal, boolean isLocal) {
    return (node.status() == NodeAccess.Status.NOT_CONFIGURED
            && (isLocal || principal.did().equals(LocalAdministration.KEY_PRINCIPAL)))
        || node.isAllowed(principal, Permission.NAC_RE_ENABLE);
  }

  private static boolean isConnector(NodeAccess node, Principal principal) {
    return node.status() == NodeAccess.Status.ENABLED
        && node.isAllowed(principal, Permission.FEED_CONSUME);
  }

  private static Set<String> union(List<Role> roles, Function<Role, Set<String>> collections) {
    return roles.stream().map(collections).flatMap(Set::stream).collect(Collectors.toSet());
  }
}
