#!/bin/bash
# The health check of the container image: exits with 0 if this container's node is ready.
#
# It starts no JVM, and the base image has no HTTP client. It therefore finds the node's HTTP
# address as `gamut serve` does (flags, then variables, then the configuration file), and sends the
# request with Bash or OpenSSL. Arguments replace the command line of process 1.
set -u

arguments=("$@")
if [ $# = 0 ]; then mapfile -d '' arguments </proc/1/cmdline; fi

# Prints the value of a flag or, without it, of its variable.
setting() { # NAME
  local index variable=GAMUT_${1^^}
  for index in "${!arguments[@]}"; do
    case ${arguments[index]} in
      "--$1") printf %s "${arguments[index + 1]:-}" && return ;;
      "--$1="*) printf %s "${arguments[index]#*=}" && return ;;
    esac
  done
  variable=${variable//-/_}
  # Kubernetes sets such values for a Service named gamut.
  if [[ ${!variable:-} != tcp://* ]]; then printf %s "${!variable:-}"; fi
}

# Prints the first string or number with this key in JSON that has no white space.
field() { # KEY JSON
  local pattern="\"$1\":\"?([^\",}]*)"
  if [[ $2 =~ $pattern ]]; then printf %s "${BASH_REMATCH[1]}"; fi
}

host=$(setting listen)
port=$(setting http-port)
native_port=$(setting port)
tls=$(setting tls)
config=$(setting config)
if [ -r "${config:=/etc/gamut/node.json}" ]; then
  json=$(tr -d ' \t\r\n' <"$config")
  own_entry="\{[^{}]*\"id\":$(field nodeId "$json")(,[^{}]*)?\}"
  entry=
  if [[ $json =~ $own_entry ]]; then entry=${BASH_REMATCH[0]}; fi
  : "${host:=$(field listen "$json")}" "${host:=$(setting host)}" "${host:=$(field host "$entry")}"
  : "${port:=$(field httpPort "$entry")}" "${tls:=$(field folder "$json")}"
fi
: "${port:=$((${native_port:-7400} + 1))}"
host=${host#[}
host=${host%]}
case $host in
  '' | 0.0.0.0) host=127.0.0.1 ;;
  ::) host=::1 ;;
esac

request=$'GET /readyz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n'
if [ -n "$tls" ]; then
  if [[ $host = *:* ]]; then host=[$host]; fi
  # The certificate is not verified: the request is local and carries no credentials.
  response=$(printf %s "$request" | timeout 4 openssl s_client -quiet -connect "$host:$port" 2>/dev/null)
else
  response=$({ printf %s "$request" >&3 && timeout 4 cat <&3; } 2>/dev/null 3<>"/dev/tcp/$host/$port")
fi
status=${response%%$'\r'*}
printf '%s\n' "$host:$port: ${status:-no response}"
[[ $status = 'HTTP/1.1 200'* ]]
