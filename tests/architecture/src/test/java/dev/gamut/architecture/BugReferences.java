package dev.gamut.architecture;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.AssignmentTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.NewArrayTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import dev.gamut.architecture.Sources.Source;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/// Finds the uses of injected bugs in syntax trees, so that comments, strings and other mere
/// mentions do not count.
final class BugReferences {
  private static final Set<String> TEST_ANNOTATIONS =
      Set.of("Test", "ParameterizedTest", "TestFactory");

  private final List<Call> calls = new ArrayList<>();
  private final Set<String> enablingFiles = new TreeSet<>();

  /// A method call, with the simple names of its parts.
  private record Call(
      String file, TreePath path, String method, String receiver, List<String> arguments) {
    Stream<Tree> enclosing() {
      return Stream.iterate(path, each -> each != null, TreePath::getParentPath)
          .map(TreePath::getLeaf);
    }

    Stream<MethodTree> callers() {
      return enclosing().filter(MethodTree.class::isInstance).map(MethodTree.class::cast);
    }

    boolean isInProduct() {
      return file.contains("/src/main/") && !file.startsWith("tests/");
    }
  }

  BugReferences(List<Source> sources) throws IOException {
    List<JavaFileObject> files =
        sources.stream()
            .map(
                source ->
                    SimpleJavaFileObject.forSource(
                        URI.create(source.path()), String.join("\n", source.lines())))
            .toList();
    JavacTask task =
        (JavacTask)
            ToolProvider.getSystemJavaCompiler()
                .getTask(null, null, null, List.of("-proc:none"), null, files);
    for (CompilationUnitTree unit : task.parse()) {
      new Scanner(unit.getSourceFile().toUri().toString()).scan(unit, null);
    }
  }

  /// Returns the names on which product code calls `isPlanted()`, directly or in a method that
  /// takes the bug as a parameter.
  Set<String> callSites() {
    List<Call> product = calls.stream().filter(Call::isInProduct).toList();
    Set<String> names = new TreeSet<>();
    Set<String> forwarding = new TreeSet<>();
    for (Call call : product) {
      if (call.method().equals("isPlanted")) {
        names.add(call.receiver());
        call.callers()
            .filter(caller -> hasParameter(caller, call.receiver()))
            .forEach(caller -> forwarding.add(caller.getName().toString()));
      }
    }
    product.stream()
        .filter(call -> forwarding.contains(call.method()))
        .forEach(call -> names.addAll(call.arguments()));
    return names;
  }

  /// Returns the names that a test method passes to `InjectedBug.assertDetected`, or through
  /// `BugScenario.detect` to `BugScenarios.tests`.
  Set<String> scenarios() {
    Set<String> names = new TreeSet<>();
    for (Call call : calls) {
      if (call.file().contains("/src/test/") && isDetection(call)) {
        String bug = call.arguments().getFirst();
        call.callers()
            .filter(BugReferences::isTest)
            .forEach(
                test ->
                    names.addAll(hasParameter(test, bug) ? firstArguments(test) : List.of(bug)));
      }
    }
    return names;
  }

  /// Returns the files that call `Defect.plant`.
  Set<String> enablingFiles() {
    return enablingFiles;
  }

  private static boolean isDetection(Call call) {
    Predicate<Tree> runsScenarios =
        tree ->
            tree instanceof MethodInvocationTree outer
                && name(outer.getMethodSelect()).equals("tests");
    return call.method().equals("assertDetected")
        || (call.method().equals("detect") && call.enclosing().anyMatch(runsScenarios));
  }

  private static boolean isTest(MethodTree method) {
    return method.getModifiers().getAnnotations().stream()
        .anyMatch(annotation -> TEST_ANNOTATIONS.contains(name(annotation.getAnnotationType())));
  }

  private static boolean hasParameter(MethodTree method, String name) {
    return method.getParameters().stream().anyMatch(each -> each.getName().contentEquals(name));
  }

  /// Returns the first column of a `@CsvSource`, or the names that an `@EnumSource` includes.
  private static List<String> firstArguments(MethodTree test) {
    List<String> values = new ArrayList<>();
    for (AnnotationTree annotation : test.getModifiers().getAnnotations()) {
      String type = name(annotation.getAnnotationType());
      boolean excludes = annotation.toString().contains("EXCLUDE");
      if (type.equals("CsvSource") || (type.equals("EnumSource") && !excludes)) {
        annotation.getArguments().stream()
            .flatMap(BugReferences::strings)
            .forEach(row -> values.add(row.split(",", -1)[0]));
      }
    }
    return values;
  }

  private static Stream<String> strings(ExpressionTree tree) {
    return switch (tree) {
      case AssignmentTree assignment -> strings(assignment.getExpression());
      case NewArrayTree array -> array.getInitializers().stream().flatMap(BugReferences::strings);
      case LiteralTree literal when literal.getValue() instanceof String text -> Stream.of(text);
      default -> Stream.of();
    };
  }

  private static String name(Tree tree) {
    return switch (tree) {
      case IdentifierTree identifier -> identifier.getName().toString();
      case MemberSelectTree select -> select.getIdentifier().toString();
      default -> "";
    };
  }

  private final class Scanner extends TreePathScanner<@Nullable Void, @Nullable Void> {
    private final String file;

    Scanner(String file) {
      this.file = file;
    }

    @Override
    public @Nullable Void visitMethodInvocation(MethodInvocationTree call, @Nullable Void unused) {
      ExpressionTree method = call.getMethodSelect();
      String receiver =
          method instanceof MemberSelectTree select ? name(select.getExpression()) : "";
      List<String> arguments = call.getArguments().stream().map(BugReferences::name).toList();
      calls.add(new Call(file, getCurrentPath(), name(method), receiver, arguments));
      return super.visitMethodInvocation(call, null);
    }

    /// Also visits static imports.
    @Override
    public @Nullable Void visitMemberSelect(MemberSelectTree select, @Nullable Void unused) {
      notePlant(select.getExpression(), select.getIdentifier());
      return super.visitMemberSelect(select, null);
    }

    @Override
    public @Nullable Void visitMemberReference(
        MemberReferenceTree reference, @Nullable Void unused) {
      notePlant(reference.getQualifierExpression(), reference.getName());
      return super.visitMemberReference(reference, null);
    }

    private void notePlant(Tree owner, CharSequence member) {
      if (name(owner).equals("Defect") && "plant".contentEquals(member)) {
        enablingFiles.add(file);
      }
    }
  }
}
