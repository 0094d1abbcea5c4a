package io.defradb.libp2p.host;

import io.defradb.api.PublicApi;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.AddressProtocol;
import io.defradb.libp2p.address.Multiaddr;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.InitialDirContext;

/**
 * Resolves a {@code /dnsaddr/NAME} multiaddr to the addresses of libp2p peers by DNS TXT lookups.
 * The TXT records of {@code _dnsaddr.NAME} contain the addresses as {@code dnsaddr=/ip4/…} and may
 * refer to further names (multiaddr specification, "dnsaddr").
 */
@PublicApi
public final class DnsaddrResolver {
  private static final String RECORD_PREFIX = "dnsaddr=";
  private static final int LOOKUPS_MAX = 16;
  private static final int ADDRESSES_MAX = 64;
  private static final String INITIAL_TIMEOUT_MILLIS = "2000";
  private static final String RETRIES = "2";

  private final Executor blocking;
  private final String server;

  /**
   * Creates a resolver.
   *
   * @param blocking runs the blocking DNS queries; its queue must be bounded
   * @param server {@code dns:} for the name servers that this machine is configured with, or {@code
   *     dns://host:port}
   */
  public DnsaddrResolver(Executor blocking, String server) {
    this.blocking = blocking;
    this.server = server;
  }

  /**
   * Resolves a dnsaddr to at most {@value #ADDRESSES_MAX} addresses, none of which is a dnsaddr.
   * Fails with {@code PEER_UNREACHABLE} if there are none and with {@code BUSY} if too many queries
   * are running.
   */
  CompletionStage<List<Multiaddr>> resolve(Multiaddr address) {
    try {
      return CompletableFuture.supplyAsync(() -> find(address), blocking);
    } catch (RejectedExecutionException busy) {
      return CompletableFuture.failedStage(
          new DefraException(ErrorCode.BUSY, "too many name lookups are running", busy));
    }
  }

  private List<Multiaddr> find(Multiaddr address) {
    List<Multiaddr> found = new ArrayList<>();
    Set<String> queriedNames = new HashSet<>();
    Deque<Multiaddr> unresolved = new ArrayDeque<>(List.of(address));
    while (!unresolved.isEmpty() && found.size() < ADDRESSES_MAX) {
      Multiaddr next = unresolved.remove();
      var name = next.part(AddressProtocol.DNSADDR);
      if (name.isEmpty()) {
        found.add(next);
      } else if (queriedNames.size() < LOOKUPS_MAX && queriedNames.add(name.get().valueText())) {
        unresolved.addAll(records(name.get().valueText()));
      }
    }
    if (found.isEmpty()) {
      throw new DefraException(
          ErrorCode.PEER_UNREACHABLE, "the name has no addresses", "Address", address);
    }
    return found;
  }

  /**
   * Returns the addresses in the TXT records of a name. Invalid records and unknown address types
   * are ignored.
   */
  @SuppressWarnings("BanJNDI") // DNS only: fixed provider, records read as text
  private List<Multiaddr> records(String name) {
    var settings = new Hashtable<String, String>();
    settings.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
    settings.put(Context.PROVIDER_URL, server);
    settings.put("com.sun.jndi.dns.timeout.initial", INITIAL_TIMEOUT_MILLIS);
    settings.put("com.sun.jndi.dns.timeout.retries", RETRIES);
    List<Multiaddr> addresses = new ArrayList<>();
    try {
      var dns = new InitialDirContext(settings);
      try {
        Attribute texts = dns.getAttributes("_dnsaddr." + name, new String[] {"TXT"}).get("TXT");
        if (texts != null) {
          for (Object text : Collections.list(texts.getAll())) {
            addAddress(String.valueOf(text), addresses);
          }
        }
      } finally {
        dns.close();
      }
    } catch (NamingException none) {
      return List.of(); // other names may have addresses
    }
    return addresses;
  }

  private static void addAddress(String text, List<Multiaddr> addresses) {
    String record = text.startsWith("\"") ? text.replace("\"", "") : text;
    if (record.startsWith(RECORD_PREFIX)) {
      try {
        addresses.add(Multiaddr.parse(record.substring(RECORD_PREFIX.length())));
      } catch (DefraException unreadable) {
        // ignore this record; others may be valid
      }
    }
  }
}
