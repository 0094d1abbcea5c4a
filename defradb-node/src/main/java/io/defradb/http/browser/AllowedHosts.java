package io.defradb.http.browser;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The allowlist of {@code Host} header values under which browsers may reach the node's HTTP
 * server, a defence against DNS rebinding. Without it, the owner of a domain could point it at this
 * machine, and its pages could read responses as if they were the node's own. IP addresses are
 * always allowed, since they cannot be redirected.
 */
public final class AllowedHosts {
  private final Set<String> given = new TreeSet<>();
  private final Supplier<? extends Collection<String>> certified;
  private volatile @Nullable Set<String> machine;

  /**
   * Creates the set of names.
   *
   * @param given names without a port; {@code *} = any, {@code *.a.b} = any below {@code a.b}
   * @param certified names in the current certificate
   */
  public AllowedHosts(List<String> given, Supplier<? extends Collection<String>> certified) {
    given.forEach(name -> this.given.add(withoutPort(name)));
    this.certified = certified;
  }

  /**
   * Returns whether the node may be reached under a name. May look up the machine's name.
   *
   * @param host the Host header in lower case
   */
  boolean contains(String host) {
    String name = withoutPort(host);
    return isLocal(name)
        || given.stream().anyMatch(own -> isOf(name, own))
        || certified.get().stream().anyMatch(own -> isOf(name, own.toLowerCase(Locale.ROOT)))
        || machine().contains(name);
  }

  private static boolean isLocal(String name) {
    return name.isEmpty() // a client of HTTP/1.0
        || name.equals("localhost")
        || name.endsWith(".localhost")
        || NetUtil.isValidIpV4Address(name)
        || NetUtil.isValidIpV6Address(name);
  }

  private static boolean isOf(String name, String own) {
    return own.equals("*")
        || own.equals(name)
        || own.startsWith("*.") && name.endsWith(own.substring(1));
  }

  private Set<String> machine() {
    Set<String> known = machine;
    if (known == null) {
      known = new TreeSet<>();
      try {
        String name = InetAddress.getLocalHost().getHostName().toLowerCase(Locale.ROOT);
        known.add(name);
        known.add(name + ".local"); // its name in mDNS
      } catch (UnknownHostException unknown) {
        // The machine has no name of its own; the other names still apply.
      }
      machine = known;
    }
    return known;
  }

  private static String withoutPort(String host) {
    String name = host.toLowerCase(Locale.ROOT);
    if (name.startsWith("[")) {
      int end = name.indexOf(']');
      return end < 0 ? name : name.substring(1, end);
    }
    int colon = name.indexOf(':');
    if (colon >= 0 && colon == name.lastIndexOf(':')) {
      name = name.substring(0, colon);
    }
    return name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
  }
}
