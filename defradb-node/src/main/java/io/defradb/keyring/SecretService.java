package io.defradb.keyring;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.freedesktop.dbus.DBusPath;
import org.freedesktop.dbus.types.Variant;

/**
 * Stores passwords in the Secret Service of freedesktop.org, as items with the attributes {@code
 * service} and {@code username}. Like the Go node, it uses the collection {@code login} if that
 * exists, and otherwise the default collection.
 */
final class SecretService implements CredentialStore {
  private static final String LOGIN = "/org/freedesktop/secrets/collection/login";

  private final String service;
  private final Map<String, String> environment;

  SecretService(String service, Map<String, String> environment) {
    this.service = service;
    this.environment = environment;
  }

  @Override
  public Optional<String> read(String name) throws IOException {
    try (var bus = SecretBus.connect(environment)) {
      Set<String> passwords = new HashSet<>();
      for (DBusPath item : search(bus, attributes(name))) {
        unlock(bus, item);
        var session = new SecretSession(bus);
        passwords.add(
            session.decrypt((Object[]) bus.call(item, "Item.GetSecret", "o", session.path())[0]));
      }
      if (passwords.size() > 1) {
        throw new IOException("several entries with different values have the name " + name);
      }
      return passwords.stream().findAny();
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot decrypt the entry " + name + ": " + e.getMessage(), e);
    }
  }

  @Override
  public void write(String name, String password) throws IOException {
    Map<String, Variant<?>> properties =
        Map.of(
            SecretBus.INTERFACES + "Item.Label",
                new Variant<>("Password for '" + name + "' on '" + service + "'"),
            SecretBus.INTERFACES + "Item.Attributes", new Variant<>(attributes(name), "a{ss}"));
    try (var bus = SecretBus.connect(environment)) {
      Object[] secret = new SecretSession(bus).encrypt(password);
      Object[] created =
          bus.call(
              unlockedCollection(bus),
              "Collection.CreateItem",
              "a{sv}(oayays)b",
              properties,
              secret,
              true);
      if (!bus.confirm((DBusPath) created[1])) {
        throw new IOException("storing the entry " + name + " was not confirmed");
      }
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot encrypt the entry " + name + ": " + e.getMessage(), e);
    }
  }

  @Override
  public void delete(String name) throws IOException {
    try (var bus = SecretBus.connect(environment)) {
      for (DBusPath item : search(bus, attributes(name))) {
        if (!bus.confirm((DBusPath) bus.call(item, "Item.Delete", null)[0])) {
          throw new IOException("deleting the entry " + name + " was not confirmed");
        }
      }
    }
  }

  @Override
  public List<String> names() throws IOException {
    try (var bus = SecretBus.connect(environment)) {
      var names = new ArrayList<String>();
      for (DBusPath item : search(bus, Map.of("service", service))) {
        var attributes = (Map<?, ?>) bus.property(item, "Item", "Attributes");
        if (attributes.get("username") instanceof String name) {
          names.add(name);
        }
      }
      return names;
    }
  }

  private Map<String, String> attributes(String name) {
    return Map.of("service", service, "username", name);
  }

  private static List<DBusPath> search(SecretBus bus, Map<String, String> attributes)
      throws IOException {
    return paths(
        bus.call(unlockedCollection(bus), "Collection.SearchItems", "a{ss}", attributes)[0]);
  }

  private static DBusPath unlockedCollection(SecretBus bus) throws IOException {
    var standard = (DBusPath) bus.call(SecretBus.SERVICE, "Service.ReadAlias", "s", "default")[0];
    DBusPath collection =
        paths(bus.property(SecretBus.SERVICE, "Service", "Collections")).stream()
            .filter(path -> path.getPath().equals(LOGIN))
            .findAny()
            .orElse(standard);
    if (!SecretBus.exists(collection)) {
      throw new IOException("the Secret Service has no default collection; create one first");
    }
    unlock(bus, collection);
    return collection;
  }

  private static void unlock(SecretBus bus, DBusPath object) throws IOException {
    Object[] result = bus.call(SecretBus.SERVICE, "Service.Unlock", "ao", List.of(object));
    var prompt = (DBusPath) result[1];
    boolean isUnlocked =
        SecretBus.exists(prompt) ? bus.confirm(prompt) : !paths(result[0]).isEmpty();
    if (!isUnlocked) {
      throw new IOException("it is locked, and its password was not entered");
    }
  }

  private static List<DBusPath> paths(Object array) {
    return ((List<?>) array).stream().map(DBusPath.class::cast).toList();
  }
}
