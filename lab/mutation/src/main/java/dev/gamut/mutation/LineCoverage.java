package dev.gamut.mutation;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jacoco.core.analysis.Analyzer;
import org.jacoco.core.analysis.CoverageBuilder;
import org.jacoco.core.analysis.IBundleCoverage;
import org.jacoco.core.analysis.ICounter;
import org.jacoco.core.data.ExecutionData;
import org.jacoco.core.data.ExecutionDataStore;
import org.jacoco.report.DirectorySourceFileLocator;
import org.jacoco.report.FileMultiReportOutput;
import org.jacoco.report.IReportVisitor;
import org.jacoco.report.MultiSourceFileLocator;
import org.jacoco.report.html.HTMLFormatter;

/// The lines of the given sources that any of the runs executed.
final class LineCoverage {
  private static final int TAB_WIDTH = 2;

  private final List<SourceFile> sources;
  private final IBundleCoverage bundle;

  LineCoverage(List<SourceFile> sources, List<ReferenceRun> runs) throws IOException {
    this.sources = sources;
    ExecutionDataStore merged = new ExecutionDataStore();
    for (ReferenceRun run : runs) {
      for (ExecutionData data : run.coverage().getContents()) {
        merged.get(data.getId(), data.getName(), data.getProbes().length).merge(data);
      }
    }
    CoverageBuilder builder = new CoverageBuilder();
    Analyzer analyzer = new Analyzer(merged, builder);
    for (SourceFile source : sources) {
      for (String name : source.classNames()) {
        analyzer.analyzeClass(SourceFile.classFile(name), name);
      }
    }
    bundle = builder.getBundle("Simulated code");
  }

  ICounter lines() {
    return bundle.getLineCounter();
  }

  void writeHtml(Path directory) throws IOException {
    MultiSourceFileLocator locator = new MultiSourceFileLocator(TAB_WIDTH);
    for (Path root : sources.stream().map(SourceFile::root).distinct().toList()) {
      locator.add(new DirectorySourceFileLocator(root.toFile(), "UTF-8", TAB_WIDTH));
    }
    IReportVisitor report =
        new HTMLFormatter().createVisitor(new FileMultiReportOutput(directory.toFile()));
    report.visitInfo(List.of(), List.of());
    report.visitBundle(bundle, locator);
    report.visitEnd();
  }
}
