package io.defradb.client.jmx;

import java.lang.management.ManagementFactory;
import javax.management.JMException;
import javax.management.JMX;
import javax.management.MBeanServer;
import javax.management.NotificationEmitter;
import javax.management.ObjectName;
import javax.management.StandardEmitterMBean;
import javax.management.StandardMBean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a JMX MBean registered with the platform MBean server until it is closed. It replaces one
 * of the same name, left by an earlier task that was not stopped in time. When that task ends
 * later, the newer bean stays.
 *
 * <p>Safe for use by many threads, and together with copies of this class in other class loaders:
 * the server itself is the lock.
 */
public final class RegisteredBean implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RegisteredBean.class);

  private final MBeanServer server = ManagementFactory.getPlatformMBeanServer();
  private final ObjectName name;
  private volatile boolean isShown;

  private RegisteredBean(ObjectName name) {
    this.name = name;
  }

  /**
   * Registers an optional bean; a failure is only logged.
   *
   * @param type its interface, of an MBean or an MXBean
   */
  public static <T> RegisteredBean show(ObjectName name, T bean, Class<T> type) {
    var registered = new RegisteredBean(name);
    registered.tryRegister(registered.new Plain(bean, type));
    return registered;
  }

  /** Registers an optional bean that also sends notifications. */
  public static <T> RegisteredBean show(
      ObjectName name, T bean, Class<T> type, NotificationEmitter emitter) {
    var registered = new RegisteredBean(name);
    registered.tryRegister(registered.new Emitting(bean, type, emitter));
    return registered;
  }

  /** Registers a mandatory bean; throws if it cannot be registered. */
  public static <T> RegisteredBean require(ObjectName name, T bean, Class<T> type)
      throws JMException {
    var registered = new RegisteredBean(name);
    registered.register(registered.new Plain(bean, type));
    return registered;
  }

  private void tryRegister(StandardMBean bean) {
    try {
      register(bean);
    } catch (JMException e) {
      LOG.warn("Cannot register {} for JMX", name, e);
    }
  }

  private void register(StandardMBean bean) throws JMException {
    synchronized (server) {
      if (server.isRegistered(name)) {
        server.unregisterMBean(name);
      }
      server.registerMBean(bean, name);
      isShown = true;
    }
  }

  public ObjectName name() {
    return name;
  }

  @Override
  public void close() {
    synchronized (server) {
      try {
        if (isShown) {
          server.unregisterMBean(name);
        }
      } catch (JMException e) {
        LOG.debug("{} was already unregistered", name, e);
      }
    }
  }

  /** A bean that the server informs when it is unregistered, regardless of the caller. */
  private final class Plain extends StandardMBean {
    <T> Plain(T bean, Class<T> type) {
      super(bean, type, JMX.isMXBeanInterface(type));
    }

    @Override
    public void postDeregister() {
      isShown = false;
      super.postDeregister();
    }
  }

  private final class Emitting extends StandardEmitterMBean {
    <T> Emitting(T bean, Class<T> type, NotificationEmitter emitter) {
      super(bean, type, JMX.isMXBeanInterface(type), emitter);
    }

    @Override
    public void postDeregister() {
      isShown = false;
      super.postDeregister();
    }
  }
}
