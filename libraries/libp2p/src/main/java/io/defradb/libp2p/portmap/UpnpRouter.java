package io.defradb.libp2p.portmap;

import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/**
 * Requests port mappings from a router by UPnP (Internet Gateway Device, versions 1 and 2).
 *
 * @param service the type of the router's connection service
 * @param control the URL that accepts the actions of this service
 */
record UpnpRouter(InetAddress localIp, String service, URI control) implements Router {
  private static final Pattern SERVICE =
      Pattern.compile("urn:schemas-upnp-org:service:WAN(IP|PPP)Connection:[12]");
  private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
  private static final Pattern IP = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");
  private static final int SERVICES_MAX = 4;
  private static final int ONLY_PERMANENT_LEASES = 725;

  /**
   * Reads the description of a device, and returns its connection services. Services on other hosts
   * are ignored.
   */
  static List<Router> describedAt(URI location, InetAddress localIp) throws IOException {
    Element description = UpnpClient.get(location);
    String base = UpnpClient.text(description, "URLBase");
    NodeList services = description.getElementsByTagNameNS("*", "service");
    List<Router> routers = new ArrayList<>();
    for (int i = 0; i < services.getLength() && routers.size() < SERVICES_MAX; i++) {
      var service = (Element) services.item(i);
      String type = UpnpClient.text(service, "serviceType");
      if (SERVICE.matcher(type).matches()) {
        URI control = resolve(location, base, UpnpClient.text(service, "controlURL"));
        if ("http".equals(control.getScheme())
            && Objects.equals(control.getHost(), location.getHost())) {
          routers.add(new UpnpRouter(localIp, type, control));
        }
      }
    }
    return routers;
  }

  private static URI resolve(URI location, String base, String control) throws IOException {
    try {
      URI root = base.isEmpty() ? location : new URI(base);
      return ("".equals(root.getPath()) ? root.resolve("/") : root).resolve(new URI(control));
    } catch (URISyntaxException malformed) {
      throw new IOException("the router's description has an invalid URL", malformed);
    }
  }

  @Override
  public InetAddress externalIp() throws IOException {
    Element response = UpnpClient.call(control, service, "GetExternalIPAddress", "");
    String ip = UpnpClient.text(response, "NewExternalIPAddress");
    if (!IP.matcher(ip).matches()) { // a name would be looked up
      throw new IOException("the router reports no external address");
    }
    return InetAddress.getByName(ip);
  }

  @Override
  public int map(LocalPort port, int externalPort, Duration lease) throws IOException {
    try {
      add(port, externalPort, lease);
    } catch (RouterRefusedException refused) {
      if (refused.routerCode() != ONLY_PERMANENT_LEASES) {
        throw refused;
      }
      add(port, externalPort, Duration.ZERO);
    }
    return externalPort;
  }

  private void add(LocalPort port, int externalPort, Duration lease) throws IOException {
    UpnpClient.call(
        control,
        service,
        "AddPortMapping",
        key(port, externalPort)
            + argument("NewInternalPort", port.number())
            + argument("NewInternalClient", localIp.getHostAddress())
            + argument("NewEnabled", 1)
            + argument("NewPortMappingDescription", "libp2p")
            + argument("NewLeaseDuration", lease.toSeconds()));
  }

  @Override
  public void unmap(LocalPort port, int externalPort) throws IOException {
    UpnpClient.call(control, service, "DeletePortMapping", key(port, externalPort));
  }

  /** Returns the arguments that identify a mapping. */
  private static String key(LocalPort port, int externalPort) {
    return argument("NewRemoteHost", "")
        + argument("NewExternalPort", externalPort)
        + argument("NewProtocol", port.isUdp() ? "UDP" : "TCP");
  }

  private static String argument(String name, Object value) {
    return "<" + name + ">" + value + "</" + name + ">";
  }
}
