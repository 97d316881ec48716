package dev.gamut.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;

/// Finds the classes that a class loader lacks for the code that can run from some entry points.
///
/// It follows calls through Gamut's bytecode, and assumes that every instance method of a class
/// runs once one of its constructors does. Each class that this code mentions is loaded, and linked
/// if its code runs. Calls within libraries are not followed.
final class ReachableCode {
  /// A method, or all methods with this name if the descriptor is empty.
  private record Method(String owner, String name, String descriptor) {}

  private final ClassLoader loader;
  private final Map<String, ClassModel> models = new HashMap<>();
  private final Map<Method, Method> callers = new HashMap<>();
  private final Queue<Method> pending = new ArrayDeque<>();
  private final Set<String> instantiated = new HashSet<>();
  private final Map<String, String> missing = new TreeMap<>();
  private Method current = new Method("", "", "");

  ReachableCode(ClassLoader loader) {
    this.loader = loader;
  }

  /// Adds all methods of a class that have this name as entry points.
  void enter(Class<?> type, String name) {
    call(type.getName().replace('.', '/'), name, "");
  }

  /// Returns each missing class with a chain of calls that needs it.
  Map<String, String> missingClasses() {
    while (!pending.isEmpty()) {
      current = pending.remove();
      if (isLoadable(current.owner(), true) && current.owner().startsWith("dev/gamut/")) {
        visit(model(current.owner()));
      }
    }
    return missing;
  }

  private void visit(ClassModel type) {
    call(current.owner(), "<clinit>", "()V");
    boolean isDeclared = false;
    for (MethodModel method : type.methods()) {
      if (method.methodName().equalsString(current.name())
          && method.methodType().stringValue().startsWith(current.descriptor())) {
        isDeclared = true;
        method.code().ifPresent(code -> code.forEach(this::visit));
      }
    }
    if (current.name().equals("<init>")) {
      instantiate(current.owner());
    } else if (!isDeclared || current.name().equals("<clinit>")) {
      supertypes(type).forEach(parent -> call(parent, current.name(), current.descriptor()));
    }
  }

  private void visit(CodeElement element) {
    switch (element) {
      case InvokeInstruction it
          when it.opcode() == Opcode.INVOKESTATIC || it.opcode() == Opcode.INVOKESPECIAL ->
          call(it.owner().asInternalName(), it.name().stringValue(), it.type().stringValue());
      case InvokeInstruction it -> mention(it.owner().asSymbol());
      case FieldInstruction it -> call(it.owner().asInternalName(), "<clinit>", "()V");
      case InvokeDynamicInstruction it -> it.bootstrapArgs().forEach(this::mention);
      case ConstantInstruction it -> mention(it.constantValue());
      case TypeCheckInstruction it -> mention(it.type().asSymbol());
      default -> {}
    }
  }

  private void mention(ConstantDesc constant) {
    if (constant instanceof DirectMethodHandleDesc it) {
      call(internalName(it.owner()), it.methodName(), it.lookupDescriptor());
    } else if (constant instanceof ClassDesc type && type.isArray()) {
      mention(type.componentType());
    } else if (constant instanceof ClassDesc type && type.isClassOrInterface()) {
      var _ = isLoadable(internalName(type), false);
    }
  }

  private void instantiate(String name) {
    if (!name.startsWith("dev/gamut/") || !instantiated.add(name)) {
      return;
    }
    ClassModel type = model(name);
    for (MethodModel method : type.methods()) {
      boolean isStatic = (method.flags().flagsMask() & ClassFile.ACC_STATIC) != 0;
      if (!isStatic && !method.methodName().equalsString("<init>")) {
        call(name, method.methodName().stringValue(), method.methodType().stringValue());
      }
    }
    supertypes(type).forEach(this::instantiate);
  }

  private void call(String owner, String name, String descriptor) {
    Method method = new Method(owner, name, descriptor);
    if (!owner.startsWith("[") && callers.putIfAbsent(method, current) == null) {
      pending.add(method);
    }
  }

  private boolean isLoadable(String name, boolean mustLink) {
    try {
      Class<?> type = Class.forName(name.replace('/', '.'), false, loader);
      if (mustLink) {
        var _ = type.getConstructors(); // Runs the verifier, which loads further classes.
      }
      return true;
    } catch (ClassNotFoundException | LinkageError e) {
      StringBuilder chain = new StringBuilder(e.toString());
      for (Method each = current; each != null; each = callers.get(each)) {
        chain.append("\n    from ").append(each.owner()).append('.').append(each.name());
      }
      missing.putIfAbsent(name, chain.toString());
      return false;
    }
  }

  private ClassModel model(String name) {
    return models.computeIfAbsent(name, this::parse);
  }

  private ClassModel parse(String name) {
    try (InputStream in = loader.getResourceAsStream(name + ".class")) {
      return ClassFile.of().parse(in.readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<String> supertypes(ClassModel type) {
    List<ClassEntry> parents = new ArrayList<>(type.interfaces());
    type.superclass().ifPresent(parents::add);
    return parents.stream().map(ClassEntry::asInternalName).toList();
  }

  private static String internalName(ClassDesc type) {
    String descriptor = type.descriptorString();
    return type.isArray() ? descriptor : descriptor.substring(1, descriptor.length() - 1);
  }
}
