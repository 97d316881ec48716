# shellcheck shell=sh disable=SC2154 # ./gamut sets home
# Reads and checks the results of a Maven test run. Sourced by test.sh.

# Filters Maven's log down to each module's totals and every failure, and lists the slowest classes.
show_tests() {
  awk '
    { gsub(/\033\[[0-9;]*m/, ""); sub(/ -> \[Help 1\]$/, "") }
    /^\[INFO\] Building gamut/ { sub(/^gamut-/, "", $3); print "== " $3; fflush() }
    /^\[ERROR\]/ && !/Help 1|Re-run Maven|full stack trace|possible solutions|After correcting|^\[ERROR\] *$|See dump|individual test results|rf :|^\[ERROR\] Tests run: [0-9]+, .*Skipped: [0-9]+ *$/ {
      print substr($0, 9); fflush()
    }
    # The message and stack trace of a failure, but not those that passing tests log.
    /^\[/ { is_failure = /^\[ERROR\]/ }
    is_failure && /^[^[]/ && !/^\tat (org\.junit|org\.apache\.maven|java\.base)/ { print; fflush() }
    /^\[[A-Z]+\] Tests run: [1-9][0-9]*, .*Skipped: [0-9]+ *$/ { sub(/^\[[A-Z]+\] /, ""); print; fflush() }
    # A class with its time, as in: Tests run: 3, … Time elapsed: 1.5 s -- in CLASS
    /^\[[A-Z]+\] Tests run: .* Time elapsed: .* in / {
      seconds = $0; sub(/.* Time elapsed: /, "", seconds); gsub(/,/, "", seconds)
      slow[++classes] = sprintf("%7.1f s  %s", seconds, $NF)
    }
    END {
      if (classes > 1) {
        print ""
        print "The slowest test classes:"; fflush()
        for (i = 1; i <= classes; i++) print slow[i] | "sort -rn | head -n 15"
        close("sort -rn | head -n 15")
      }
    }'
}

# Prints a line for each test in Surefire's reports: passed, failure, error or skipped, and
# CLASS#METHOD. The first two lines of a failure's message follow on the same line. A report without
# tests belongs to a class that was aborted as a whole.
read_reports() {
  for directory in "$home"/*/*/target/fast/surefire-reports; do
    if [ -d "$directory" ]; then find "$directory" -name 'TEST-*.xml' -exec awk 1 {} +; fi
  done | awk '
    function attribute(name,    value) {
      value = $0; sub(".* " name "=\"", "", value); sub(/".*/, "", value)
      return value
    }
    function flush() { if (test != "") print outcome, test message; test = message = "" }
    # The message of a failure, or without one its exception class.
    function describe(    text, lines, count, i, kept) {
      text = $0; sub(/<!\[CDATA\[.*/, "", text)
      if (!match(text, / message="[^"]+"/) && !match(text, / type="[^"]+"/)) return ""
      text = substr(text, RSTART, RLENGTH - 1); sub(/^[^"]*"/, "", text)
      count = split(text, lines, /&#10;/)
      text = ""
      for (i = 1; i <= count && kept < 2; i++) {
        gsub(/&#(9|13);/, " ", lines[i]); sub(/^ +/, "", lines[i])
        if (lines[i] != "") text = text (kept++ ? " | " : " ") lines[i]
      }
      gsub(/&lt;/, "<", text); gsub(/&gt;/, ">", text); gsub(/&quot;/, "\"", text)
      gsub(/&apos;/, "\047", text); gsub(/&amp;/, "\\&", text)
      return length(text) > 400 ? substr(text, 1, 400) "..." : text
    }
    # The output and messages of tests are in CDATA sections, and can resemble a report.
    is_text { is_text = $0 !~ /\]\]><\/[A-Za-z-]+>$/; next }
    /<!\[CDATA\[/ && !/\]\]><\/[A-Za-z-]+>$/ { is_text = 1 }
    /^<testsuite / { suite = attribute("name"); sub(/.*\./, "", suite); cases = 0 }
    /^  <testcase / {
      flush()
      method = attribute("name"); sub(/[(\[].*/, "", method)
      test = suite "#" method; outcome = "passed"; cases++
    }
    /^    <(skipped|failure|error)[ \/>]/ { outcome = substr($1, 2); sub(/[\/>].*/, "", outcome) }
    /^    <(failure|error) / && message == "" { message = describe() }
    /^<\/testsuite>/ { flush(); if (cases == 0) print "skipped", suite "#" }'
}

# Fails if a test failed, if no test ran, or if a skipped test is not in tests/allowed-skips.txt.
check_results() { # RESULTS
  awk '
    FILENAME == ARGV[1] {
      if ($0 ~ /^[A-Z][^ ]*: [^ ]/) { name = $1; sub(/:$/, "", name); $1 = ""; reason[name] = $0 }
      next
    }
    $1 == "skipped" {
      class = $2; sub(/#.*/, "", class)
      if ($2 in reason || class in reason) {
        print "skipped " $2 ":" ($2 in reason ? reason[$2] : reason[class])
      } else {
        print "ERROR: " $2 " was skipped, and tests/allowed-skips.txt gives no reason"
        failed = 1
      }
      next
    }
    { run++ }
    $1 != "passed" { failed = 1 }
    END {
      if (run == 0) print "ERROR: no test ran"
      exit failed || run == 0
    }' "$home/tests/allowed-skips.txt" "$1"
}

# The text form first lists the failures, one per line, so that the end of a long log explains them.
totals() { # text|json RESULTS…
  totals_form=$1
  shift
  awk -v form="$totals_form" '
    { run++; count[$1]++ }
    form == "text" && ($1 == "failure" || $1 == "error") && !named[$2]++ {
      print "Failed: " $2 (NF > 2 ? ":" substr($0, length($1 " " $2) + 1) : "")
    }
    END {
      printf form == "json" ? "\"run\":%d,\"failures\":%d,\"errors\":%d,\"skipped\":%d" \
        : "Tests run: %d, Failures: %d, Errors: %d, Skipped: %d\n", \
        run, count["failure"], count["error"], count["skipped"]
    }' "$@"
}

duration() { # SECONDS
  printf '%d:%02d min' $(($1 / 60)) $(($1 % 60))
}
