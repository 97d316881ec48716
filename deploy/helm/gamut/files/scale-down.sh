#!/bin/bash
# Drains and removes the members whose pods an upgrade or rollback is about to delete, and rejects
# a rolling restart while a node cannot take writes. Helm changes nothing unless this script
# succeeds. templates/scale-down-job.yaml sets its variables.
#
# It acts on the cluster's current membership, so it can be interrupted and repeated at any point.
set -euo pipefail

fail() {
  printf '%s\n' "$@" >&2
  exit 1
}

node() { gamut node "$@" --server "$SEEDS"; }

if [ -z "${INSTALLED_REPLICAS:-}" ]; then
  echo "The release is not installed yet."
  exit
fi
if [ "$FIXED_SETTINGS" != "$INSTALLED_FIXED_SETTINGS" ]; then
  fail "The release was installed with $INSTALLED_FIXED_SETTINGS, which cannot be changed."
fi
case ${INSTALLED_TLS_SOURCE:-} in
  '' | "${TLS_SOURCE:-}" | "${PREVIOUS_TLS_SOURCE:-}") ;;
  *)
    fail "The source of the certificates would change from $INSTALLED_TLS_SOURCE to $TLS_SOURCE." \
      'See "Change the source" in docs/how-to/operate/kubernetes.md.'
    ;;
esac
if [ "$REPLICAS" = 1 ] && [ "$INSTALLED_REPLICAS" != 1 ]; then
  fail "A cluster of $INSTALLED_REPLICAS nodes cannot become a single node."
fi
# Kubernetes would reject this change only after the nodes have been removed.
if [ "$REPLICAS" -lt "$INSTALLED_REPLICAS" ] \
  && [ "$PERSISTENCE" != "${INSTALLED_PERSISTENCE:-$PERSISTENCE}" ]; then
  fail "persistence is $INSTALLED_PERSISTENCE, which cannot be changed while scaling down." \
    "Instead, upgrade with the lower replicas and the installed persistence values."
fi

# Prints a line "ORDINAL ID MEMBERSHIP STATE" for each member that is a pod of this StatefulSet.
# Fails if any node's entry cannot be read, so that none is overlooked. The image has no JSON parser.
members() {
  local entries entry id address membership state
  local form='^\{"name":"(n[0-9]+)".*"address":"([^"]+)".*"membership":"([a-z]+)"'
  entries=$(gamut status --server "$SEEDS" --output json \
    | sed -E 's/,"tables":.*//; s/\{"name":"n[0-9]+",/\n&/g' | grep '^{"name":') || return
  while read -r entry; do
    [[ $entry =~ $form ]] || return
    id=${BASH_REMATCH[1]} address=${BASH_REMATCH[2]} membership=${BASH_REMATCH[3]}
    case $entry in
      *'"mode":"read-only'*) state=read-only ;;
      *'"replicas_behind":'*) state='catching up' ;;
      *'"mode":"serving"'*) state=up ;;
      *) state='not serving' ;;
    esac
    if [[ $address =~ ^"$STATEFUL_SET"-([0-9]+)".$DOMAIN:" ]]; then
      echo "${BASH_REMATCH[1]} $id $membership $state"
    fi
  done <<<"$entries"
}

if ! members=$(members) || [ -z "$members" ]; then
  if [ "$REPLICAS" -lt "$INSTALLED_REPLICAS" ]; then
    fail "Cannot list the cluster's members, so no pod can be removed safely."
  fi
  # The upgrade may be the one that repairs the cluster.
  echo "Cannot list the cluster's members. Continuing, because no pod is removed."
  exit
fi

# A parallel StatefulSet restarts its pods from the highest ordinal down, without waiting for lower
# ones (kubernetes/kubernetes#96218). Only the last pod may be down: it is replaced first. It
# must not be read-only, because it could become ready again and still reject writes.
if [ "$REPLICAS" != 1 ] && [ "$POD_CHECKSUM" != "${INSTALLED_POD_CHECKSUM:-}" ]; then
  while read -r ordinal _ _ state; do
    if [ "$state" = read-only ]; then needed=$REPLICAS; else needed=$((REPLICAS - 1)); fi
    if [ "$state" != up ] && [ "$ordinal" -lt "$needed" ]; then
      fail "$STATEFUL_SET-$ordinal is $state, so restarting another pod could cause an outage." \
        "Wait for it or repair it. If this change repairs it, repeat the command with --no-hooks."
    fi
  done <<<"$members"
fi

leaving=()
while read -r ordinal id membership state; do
  if [ "$ordinal" -ge "$REPLICAS" ]; then
    # The lower count was applied before this Job ran, as by a tool that ignores hooks.
    if [ "$ordinal" -ge "$INSTALLED_REPLICAS" ] && [ "$membership:$state" = 'active:not serving' ]; then
      fail "$STATEFUL_SET-$ordinal was deleted before it was drained, and is still a member." \
        "Scale up again. Then scale down with Helm, or let this Job complete before the change."
    fi
    leaving+=("$id:$membership")
  elif [ "$membership" = draining ]; then
    echo "$STATEFUL_SET-$ordinal stays, so its unfinished drain is canceled."
    node drain "$id" --cancel || echo "Continuing, because this pod is not removed."
  fi
done <<<"$members"

# A member that was declared lost must remain so.
drain() { # ID:MEMBERSHIP SECONDS
  if [ "${1#*:}" = lost ]; then
    node drain "${1%:*}" --lost --wait "$2"
  else
    node drain "${1%:*}" --wait "$2"
  fi
}

# All drains start first, so that no replica moves to a node that is leaving too. Exit code 3 means
# that the drain is still running.
started=()
for member in "${leaving[@]}"; do
  if drain "$member" 0 || [ $? = 3 ]; then
    if [ "${member#*:}" != lost ]; then started+=("${member%:*}"); fi
  else
    for id in "${started[@]}"; do node drain "$id" --cancel || :; done
    fail "Cannot drain ${member%:*}. No node was removed."
  fi
done
for member in "${leaving[@]}"; do
  drain "$member" "$STALL_SECONDS" \
    || fail "The drain of ${member%:*} has not finished. No node was removed." \
      "Repeat the upgrade to wait again, or upgrade with replicas=$INSTALLED_REPLICAS to cancel it."
done
# A drained node is not ready. It leaves the Service, and then ends its Redis connections.
if [ ${#leaving[@]} != 0 ]; then sleep $((SHUTDOWN_DELAY_SECONDS + 8)); fi
for member in "${leaving[@]}"; do
  node remove "${member%:*}"
done
echo "No member has an ordinal of $REPLICAS or more."
