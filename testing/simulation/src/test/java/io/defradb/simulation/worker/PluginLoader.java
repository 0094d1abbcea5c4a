package io.defradb.simulation.worker;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.SimpleRemapper;

/**
 * Loads the connectors and their client as a worker loads a plugin. It directs their calls of the
 * clock, threads, HTTP and Kafka's clients to the {@link Platform}, and changes nothing else.
 */
final class PluginLoader extends ClassLoader {
  private static final List<String> PACKAGES = List.of("io.defradb.connect.", "io.defradb.client.");
  private static final String PLATFORM = Type.getInternalName(Platform.class);
  private static final PluginLoader INSTANCE = new PluginLoader();

  /** The replaced methods, each as its owner, its name and the descriptor of its replacement. */
  private final Set<String> replaced = new HashSet<>();

  private PluginLoader() {
    super(PluginLoader.class.getClassLoader());
    for (Method method : Platform.class.getMethods()) {
      Platform.Replaces original = method.getAnnotation(Platform.Replaces.class);
      if (original != null) {
        replaced.add(
            Type.getInternalName(original.value())
                + method.getName()
                + Type.getMethodDescriptor(method));
      }
    }
  }

  /** Creates an instance of the plugin's own copy of a class. */
  static <T> T create(Class<? extends T> original, Class<T> api) {
    try {
      return api.cast(INSTANCE.loadClass(original.getName()).getConstructor().newInstance());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Creates an instance that does its background work in the caller's thread, so that a seed
   * repeats.
   */
  static <T> T createWithoutThread(Class<? extends T> original, Class<T> api) {
    Executor caller = Runnable::run;
    try {
      return api.cast(
          INSTANCE
              .loadClass(original.getName())
              .getConstructor(Executor.class)
              .newInstance(caller));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  protected synchronized Class<?> loadClass(String name, boolean resolve)
      throws ClassNotFoundException {
    if (PACKAGES.stream().noneMatch(name::startsWith)) {
      return super.loadClass(name, resolve);
    }
    Class<?> loaded = findLoadedClass(name);
    return loaded == null ? findClass(name) : loaded;
  }

  @Override
  protected Class<?> findClass(String name) throws ClassNotFoundException {
    try (InputStream original = getResourceAsStream(name.replace('.', '/') + ".class")) {
      if (original == null) {
        throw new ClassNotFoundException(name);
      }
      var writer = new ClassWriter(0);
      var consumers =
          new SimpleRemapper(
              Opcodes.ASM9,
              Type.getInternalName(KafkaConsumer.class),
              Type.getInternalName(BrokerConsumer.class));
      new ClassReader(original).accept(new Redirection(new ClassRemapper(writer, consumers)), 0);
      byte[] bytes = writer.toByteArray();
      return defineClass(name, bytes, 0, bytes.length);
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }

  private final class Redirection extends ClassVisitor {
    Redirection(ClassVisitor next) {
      super(Opcodes.ASM9, next);
    }

    @Override
    public MethodVisitor visitMethod(
        int access, String name, String descriptor, String signature, String[] exceptions) {
      return new Calls(super.visitMethod(access, name, descriptor, signature, exceptions));
    }
  }

  private final class Calls extends MethodVisitor {
    Calls(MethodVisitor next) {
      super(Opcodes.ASM9, next);
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String name, String descriptor, boolean isInterface) {
      String replacement =
          opcode == Opcodes.INVOKESTATIC
              ? descriptor
              : "(L" + owner + ";" + descriptor.substring(1);
      if (replaced.contains(owner + name + replacement)) {
        super.visitMethodInsn(Opcodes.INVOKESTATIC, PLATFORM, name, replacement, false);
      } else {
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
      }
    }

    @Override
    public void visitInvokeDynamicInsn(
        String name, String descriptor, Handle bootstrap, Object... arguments) {
      super.visitInvokeDynamicInsn(
          name, descriptor, bootstrap, Arrays.stream(arguments).map(this::redirect).toArray());
    }

    /** Redirects a reference to a static method, such as {@code System::nanoTime}. */
    private Object redirect(Object argument) {
      return argument instanceof Handle method
              && replaced.contains(method.getOwner() + method.getName() + method.getDesc())
          ? new Handle(Opcodes.H_INVOKESTATIC, PLATFORM, method.getName(), method.getDesc(), false)
          : argument;
    }
  }
}
