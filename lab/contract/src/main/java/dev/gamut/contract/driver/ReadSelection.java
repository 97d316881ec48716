package dev.gamut.contract.driver;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The direction and filter of a scan or query.
///
/// @param least the lowest number `v` of the documents to return; 0 for no filter
public record ReadSelection(boolean isDescending, long least) {
  public static final ReadSelection ALL = new ReadSelection(false, 0);

  private static final Pattern NUMBER = Pattern.compile("\"v\":([0-9]+)");

  public boolean isFiltered() {
    return least > 0;
  }

  /// Returns whether the text of a value passes the filter.
  public boolean matches(String value) {
    Matcher number = NUMBER.matcher(value);
    return !isFiltered() || (number.find() && Long.parseLong(number.group(1)) >= least);
  }

  @Override
  public String toString() {
    return ((isDescending ? "descending " : "") + (isFiltered() ? "v>=" + least : "")).strip();
  }
}
