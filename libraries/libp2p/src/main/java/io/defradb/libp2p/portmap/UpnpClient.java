package io.defradb.libp2p.portmap;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import javax.xml.XMLConstants;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/**
 * An HTTP client that fetches a NAT router's UPnP device description and makes the SOAP calls that
 * set up port forwarding for libp2p. Devices are not trusted, so responses are limited in size and
 * time, and neither redirects nor DTDs are followed.
 */
final class UpnpClient {
  static final int RESPONSE_BYTES_MAX = 65_536;

  private static final int TIMEOUT_MILLIS = 3000;
  private static final String ENVELOPE =
      """
      <?xml version="1.0"?>
      <s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/" \
      s:encodingStyle="http://schemas.xmlsoap.org/soap/encoding/">\
      <s:Body><u:%1$s xmlns:u="%2$s">%3$s</u:%1$s></s:Body></s:Envelope>
      """;

  private UpnpClient() {}

  /** Returns the root element of the document at a URL. */
  static Element get(URI url) throws IOException {
    return response(open(url));
  }

  /**
   * Calls an action of a service and returns the envelope of the response.
   *
   * @param arguments the XML elements of the arguments
   */
  static Element call(URI control, String service, String action, String arguments)
      throws IOException {
    HttpURLConnection connection = open(control);
    connection.setDoOutput(true);
    connection.setRequestProperty("Content-Type", "text/xml; charset=\"utf-8\"");
    connection.setRequestProperty("SOAPAction", "\"" + service + "#" + action + "\"");
    try (var body = connection.getOutputStream()) {
      body.write(ENVELOPE.formatted(action, service, arguments).getBytes(StandardCharsets.UTF_8));
    }
    return response(connection);
  }

  /** Returns the text of the first descendant with a name, or an empty text if there is none. */
  static String text(Element parent, String name) {
    Node element = parent.getElementsByTagNameNS("*", name).item(0);
    Node text = element == null ? null : element.getFirstChild();
    return text == null || text.getNodeValue() == null ? "" : text.getNodeValue().strip();
  }

  private static HttpURLConnection open(URI url) throws IOException {
    if (url.getPort() > 0xffff) {
      throw new IOException("the router's URL has an invalid port");
    }
    var connection = (HttpURLConnection) url.toURL().openConnection(Proxy.NO_PROXY);
    connection.setInstanceFollowRedirects(false);
    connection.setConnectTimeout(TIMEOUT_MILLIS);
    connection.setReadTimeout(TIMEOUT_MILLIS);
    connection.setRequestProperty("Connection", "close");
    return connection;
  }

  private static Element response(HttpURLConnection connection) throws IOException {
    try {
      int status = connection.getResponseCode();
      if (status == HttpURLConnection.HTTP_OK) {
        return parse(connection.getInputStream());
      }
      InputStream error = connection.getErrorStream();
      if (status == HttpURLConnection.HTTP_INTERNAL_ERROR && error != null) {
        String code = text(parse(error), "errorCode");
        if (code.matches("[0-9]{1,4}")) {
          throw new RouterRefusedException("UPnP", Integer.parseInt(code));
        }
      }
      throw new IOException("the router responded with HTTP status " + status);
    } finally {
      connection.disconnect();
    }
  }

  private static Element parse(InputStream body) throws IOException {
    try {
      DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultNSInstance();
      factory.setFeature(XMLConstants.FEATURE_SECURE_PROCESSING, true);
      factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
      DocumentBuilder parser = factory.newDocumentBuilder();
      parser.setErrorHandler(new DefaultHandler()); // prints nothing
      return parser.parse(new ByteArrayInputStream(read(body))).getDocumentElement();
    } catch (SAXException | ParserConfigurationException invalid) {
      throw new IOException("the router's response is not valid XML", invalid);
    }
  }

  private static byte[] read(InputStream body) throws IOException {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
    byte[] bytes = new byte[RESPONSE_BYTES_MAX + 1];
    int length = 0;
    while (length < bytes.length && System.nanoTime() - end < 0) {
      int count = body.read(bytes, length, bytes.length - length);
      if (count < 0) {
        return Arrays.copyOf(bytes, length);
      }
      length += count;
    }
    throw new IOException("the router's response is too long or too slow");
  }
}
