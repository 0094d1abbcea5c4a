package io.defradb.http.login;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/** The networks of the proxies in front of a node. Immutable. */
final class TrustedProxies {
  private final List<IpSubnetFilterRule> networks;

  TrustedProxies(List<String> networks) {
    this.networks = networks.stream().map(TrustedProxies::parse).toList();
  }

  /** Parses an address or a network, without DNS. Throws INVALID_CONFIG. */
  static IpSubnetFilterRule parse(String text) {
    String[] parts = text.split("/", 2);
    InetAddress address = NetUtil.createInetAddressFromIpAddressString(parts[0]);
    int bitsMax = address == null ? 0 : address.getAddress().length * Byte.SIZE;
    String bits = parts.length == 2 ? parts[1] : Integer.toString(bitsMax);
    if (address == null || !bits.matches("\\d{1,3}") || Integer.parseInt(bits) > bitsMax) {
      throw new DefraException(
          ErrorCode.INVALID_CONFIG,
          "trusted-proxies needs IP addresses, or networks such as 10.0.0.0/8",
          "Given",
          text);
    }
    return new IpSubnetFilterRule(address, Integer.parseInt(bits), IpFilterRuleType.ACCEPT);
  }

  boolean contains(InetAddress address) {
    return networks.stream()
        .anyMatch(network -> network.matches(new InetSocketAddress(address, 0)));
  }
}
