package io.defradb.keyring;

import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.freedesktop.dbus.DBusPath;
import org.freedesktop.dbus.connections.BusAddress;
import org.freedesktop.dbus.connections.transports.AbstractTransport;
import org.freedesktop.dbus.connections.transports.TransportBuilder;
import org.freedesktop.dbus.exceptions.DBusException;
import org.freedesktop.dbus.messages.DBusSignal;
import org.freedesktop.dbus.messages.Message;
import org.freedesktop.dbus.messages.MethodReturn;
import org.freedesktop.dbus.types.Variant;
import org.jspecify.annotations.Nullable;

/**
 * A blocking connection to the Secret Service on the user's D-Bus session, for one thread. An
 * interrupt of that thread closes it.
 */
final class SecretBus implements AutoCloseable {
  static final DBusPath SERVICE = new DBusPath("/org/freedesktop/secrets");
  static final String INTERFACES = "org.freedesktop.Secret.";

  private static final String DESTINATION = "org.freedesktop.secrets";
  private static final String BUS = "org.freedesktop.DBus";
  private static final String BUS_PATH = "/org/freedesktop/DBus";
  private static final Pattern SOCKET = Pattern.compile("(?:^|;)unix:(?:[^;]*,)?path=([^,;]+)");

  private final AbstractTransport transport;

  private SecretBus(AbstractTransport transport) {
    this.transport = transport;
  }

  static SecretBus connect(Map<String, String> environment) throws IOException {
    String socket = socket(environment);
    SecretBus bus;
    try {
      var address = BusAddress.of("unix:path=/").addParameter("path", socket);
      bus =
          new SecretBus(
              TransportBuilder.create(address).configure().withAutoConnect(false).back().build());
    } catch (DBusException e) {
      throw new IOException(e.getMessage(), e);
    }
    try {
      bus.transport.connect();
      bus.reply(bus.send(BUS, BUS_PATH, BUS + ".Hello", null));
      return bus;
    } catch (IOException e) {
      bus.close();
      throw absent("the D-Bus session at " + socket + " is unavailable (" + e.getMessage() + ")");
    }
  }

  private static String socket(Map<String, String> environment) throws IOException {
    String address = environment.getOrDefault("DBUS_SESSION_BUS_ADDRESS", "");
    if (address.isEmpty()) {
      String runtime = environment.getOrDefault("XDG_RUNTIME_DIR", "");
      if (runtime.isEmpty()) {
        throw absent("this process has no D-Bus session (DBUS_SESSION_BUS_ADDRESS is not set)");
      }
      return runtime + "/bus";
    }
    Matcher path = SOCKET.matcher(address);
    if (!path.find()) {
      throw new IOException(
          "DBUS_SESSION_BUS_ADDRESS must be a unix:path= address, but is " + address);
    }
    return URLDecoder.decode(path.group(1).replace("+", "%2B"), StandardCharsets.UTF_8);
  }

  private static IOException absent(String cause) {
    return new IOException(
        "there is no Secret Service, because "
            + cause
            + "; run a service such as GNOME Keyring, or use --keyring-backend file");
  }

  /** Returns whether a path names an object. The service returns {@code /} for none. */
  static boolean exists(DBusPath object) {
    return !object.getPath().equals("/");
  }

  /**
   * Calls a method and returns its results.
   *
   * @param method the interface and the method, such as {@code Item.Delete}
   * @param signature the D-Bus types of the arguments; {@code null} = no arguments
   */
  Object[] call(DBusPath object, String method, @Nullable String signature, Object... arguments)
      throws IOException {
    return reply(send(DESTINATION, object.getPath(), INTERFACES + method, signature, arguments));
  }

  Object property(DBusPath object, String type, String name) throws IOException {
    long serial =
        send(DESTINATION, object.getPath(), BUS + ".Properties.Get", "ss", INTERFACES + type, name);
    return ((Variant<?>) reply(serial)[0]).getValue();
  }

  /** Shows the prompt that a method has returned, if any. Returns false if it was dismissed. */
  boolean confirm(DBusPath prompt) throws IOException {
    if (!exists(prompt)) {
      return true;
    }
    reply(
        send(
            BUS,
            BUS_PATH,
            BUS + ".AddMatch",
            "s",
            "type='signal',path='" + prompt.getPath() + "'"));
    long serial = send(DESTINATION, prompt.getPath(), INTERFACES + "Prompt.Prompt", "s", "");
    Object[] completed =
        receive(
            serial,
            message ->
                message instanceof DBusSignal
                    && prompt.getPath().equals(message.getPath())
                    && "Completed".equals(message.getName()));
    return !(Boolean) completed[0];
  }

  private long send(
      String destination,
      String path,
      String method,
      @Nullable String signature,
      Object... arguments)
      throws IOException {
    int dot = method.lastIndexOf('.');
    try {
      Message call =
          transport
              .getMessageFactory()
              .createMethodCall(
                  destination,
                  path,
                  method.substring(0, dot),
                  method.substring(dot + 1),
                  (byte) 0,
                  signature,
                  arguments);
      transport.writeMessage(call);
      return call.getSerial();
    } catch (DBusException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private Object[] reply(long serial) throws IOException {
    return receive(serial, message -> message.getReplySerial() == serial);
  }

  /** Returns the values of the awaited message, or throws the error of the call {@code serial}. */
  private Object[] receive(long serial, Predicate<Message> isAwaited) throws IOException {
    try {
      while (true) {
        Message message = transport.readMessage();
        if (message == null) { // a part of the message has not arrived yet
          continue;
        }
        if (message.getReplySerial() == serial && !(message instanceof MethodReturn)) {
          throw message.getName().equals(BUS + ".Error.ServiceUnknown")
              ? absent("no program on the D-Bus session provides " + DESTINATION)
              : new IOException(message.getName() + " " + Arrays.toString(message.getParameters()));
        }
        if (isAwaited.test(message)) {
          return message.getParameters();
        }
      }
    } catch (DBusException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public void close() throws IOException {
    transport.close();
  }
}
