package io.defradb.distribution;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Removes what only debuggers and compilers read from the classes of a release package, because
 * Java keeps it in memory: the names of local variables, the generic types of fields and methods,
 * and the nesting of classes that are only mentioned. Records keep their types, which a JSON mapper
 * would read. The option of {@code jlink} for this would also remove the line numbers, which logs
 * show.
 */
final class UnusedAttributes {
  private UnusedAttributes() {}

  /** Rewrites all classes below a folder. */
  static void remove(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(it -> it.toString().endsWith(".class")).toList()) {
        var reader = new ClassReader(Files.readAllBytes(file));
        var writer = new ClassWriter(0); // without the reader, it drops unused constants
        reader.accept(new Filter(reader, writer), 0);
        Files.write(file, writer.toByteArray());
      }
    }
  }

  private static final class Filter extends ClassVisitor {
    private final String self;
    private final boolean isRecord;

    Filter(ClassReader source, ClassVisitor next) {
      super(Opcodes.ASM9, next);
      this.self = source.getClassName();
      this.isRecord = "java/lang/Record".equals(source.getSuperName());
    }

    @Override
    public void visitInnerClass(String inner, String outer, String simpleName, int access) {
      if (self.startsWith(inner) || inner.startsWith(self)) {
        super.visitInnerClass(inner, outer, simpleName, access);
      }
    }

    @Override
    public FieldVisitor visitField(
        int access, String name, String type, @Nullable String genericType, Object value) {
      return super.visitField(access, name, type, isRecord ? genericType : null, value);
    }

    @Override
    public MethodVisitor visitMethod(
        int access, String name, String type, @Nullable String genericType, String[] exceptions) {
      // A class inside a method may refer to the method's type parameters.
      boolean isKept = isRecord || genericType != null && genericType.startsWith("<");
      MethodVisitor next =
          super.visitMethod(access, name, type, isKept ? genericType : null, exceptions);
      return new MethodVisitor(api, next) {
        @Override
        public void visitLocalVariable(
            String variable, String descriptor, String generic, Label start, Label end, int index) {
          // The variable is not passed on.
        }
      };
    }
  }
}
