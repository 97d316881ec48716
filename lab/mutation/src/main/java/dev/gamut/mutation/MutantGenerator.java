package dev.gamut.mutation;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ConstantPoolBuilder;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.pitest.bytecode.analysis.ClassTree;
import org.pitest.classinfo.ClassName;
import org.pitest.mutationtest.build.MutationInterceptor;
import org.pitest.mutationtest.build.MutationInterceptorFactory;
import org.pitest.mutationtest.build.intercept.equivalent.EquivalentReturnMutationFilter;
import org.pitest.mutationtest.build.intercept.javafeatures.EnumFilterFactory;
import org.pitest.mutationtest.build.intercept.javafeatures.ForEachLoopFilterFactory;
import org.pitest.mutationtest.build.intercept.javafeatures.RecordFilterFactory;
import org.pitest.mutationtest.build.intercept.javafeatures.StringSwitchFilterFactory;
import org.pitest.mutationtest.build.intercept.javafeatures.TryWithResourcesFilterFactory;
import org.pitest.mutationtest.engine.Mutater;
import org.pitest.mutationtest.engine.MutationDetails;
import org.pitest.mutationtest.engine.gregor.GregorMutater;
import org.pitest.mutationtest.engine.gregor.config.Mutator;

/// Draws random mutants with PIT's default mutators.
final class MutantGenerator {
  /// A static initializer does not run again when its class is replaced.
  private static final Set<String> SKIPPED_METHODS = Set.of("<clinit>", "toString", "hashCode");

  /// Assertions and test instrumentation, whose mutants do not represent product bugs.
  private static final Pattern INSTRUMENTATION =
      Pattern.compile("Invariant\\b|Defect\\.|DefensiveBranch|\\.isTaken\\(\\)|Observer::");

  /// PIT's filters for mutants of compiler-generated code, and for unchanged return values.
  private static final List<MutationInterceptorFactory> FILTERS =
      List.of(
          new EquivalentReturnMutationFilter(),
          new EnumFilterFactory(),
          new ForEachLoopFilterFactory(),
          new RecordFilterFactory(),
          new StringSwitchFilterFactory(),
          new TryWithResourcesFilterFactory());

  private static final Mutater MUTATER =
      new GregorMutater(
          SourceFile.CLASSES,
          method -> !SKIPPED_METHODS.contains(method.getName()),
          Mutator.newDefaults());

  private final List<Mutant> candidates = new ArrayList<>();

  /// Adds the mutants of the given lines to the candidates.
  void add(SourceFile source, BitSet lines) throws IOException {
    if (lines.isEmpty()) {
      return;
    }
    List<String> text = Files.readAllLines(source.path());
    for (String name : source.classNames()) {
      List<MutationDetails> all = MUTATER.findMutations(ClassName.fromString(name));
      for (MutationDetails details : all) {
        int line = details.getLineNumber();
        if (lines.get(line)) {
          List<MutationDetails> alternatives =
              all.stream()
                  .filter(each -> each.getLineNumber() == line)
                  .filter(each -> each.getDescription().equals(details.getDescription()))
                  .toList();
          candidates.add(new Mutant(details, statement(text, line), alternatives));
        }
      }
    }
  }

  private static String statement(List<String> text, int line) {
    int first = line - 1;
    while (first > 0 && !text.get(first - 1).matches("\\s*(//.*|.*[;{}])?")) {
      first--;
    }
    return text.subList(first, line).stream().map(String::strip).collect(Collectors.joining(" "));
  }

  /// Returns up to `count` uniformly selected candidates, none of which has a used ID.
  List<Mutant> draw(int count, Set<String> usedIds, long seed) {
    List<Mutant> shuffled = new ArrayList<>(candidates);
    Collections.shuffle(shuffled, new Random(seed));
    Set<String> used = new HashSet<>(usedIds);
    return shuffled.stream()
        .filter(mutant -> isEligible(mutant) && used.add(mutant.id()))
        .limit(count)
        .toList();
  }

  private static boolean isEligible(Mutant mutant) {
    if (INSTRUMENTATION.matcher(mutant.statement() + " " + mutant.description()).find()) {
      return false;
    }
    ClassTree tree = ClassTree.fromBytes(SourceFile.classFile(mutant.className()));
    Collection<MutationDetails> remaining = List.of(mutant.details());
    for (MutationInterceptorFactory factory : FILTERS) {
      MutationInterceptor filter = factory.createInterceptor(null);
      filter.begin(tree);
      remaining = filter.intercept(remaining, MUTATER);
      filter.end();
    }
    return !remaining.isEmpty();
  }

  /// Returns the mutated class with the original constant pool. If the pool is reordered, HotSpot
  /// corrupts the annotated components of a record, and then cannot redefine it again.
  static byte[] classFile(Mutant mutant) {
    ClassFile files = ClassFile.of();
    ClassModel original = files.parse(SourceFile.classFile(mutant.className()));
    ClassModel mutated = files.parse(MUTATER.getMutation(mutant.details().getId()).getBytes());
    return files.build(original.thisClass(), ConstantPoolBuilder.of(original), mutated::forEach);
  }
}
