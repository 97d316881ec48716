# Installs the tools of .ci/chart and .ci/kubernetes. Sourced.
# shellcheck shell=sh

install_conda() { # DIRECTORY PACKAGE…
  for installer in micromamba mamba conda; do
    if command -v "$installer" >/dev/null; then
      "$installer" create -y -q --override-channels -c conda-forge -p "$@" >/dev/null
      return
    fi
  done
  printf '%s\n' "$0: install micromamba, which this test uses to install its tools" >&2
  return 1
}

install_debian() { # PACKAGE…
  if dpkg -s "$@" >/dev/null 2>&1; then return; fi
  apt-get update -qq >/dev/null 2>&1 || :
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" >/dev/null
}
