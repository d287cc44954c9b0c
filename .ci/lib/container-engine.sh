#!/usr/bin/env bash
# Runs a command beside a private Podman engine, with base images made from this machine's programs.
# Usage, as root: container-engine.sh FOLDER COMMAND…   `docker` and `docker-compose` must be on the PATH,
# and with PETREL_TEST_EXTENDED also `prometheus`.
# Bridges, firewall rules, mounts and processes are in new namespaces, so they all end with the command.
set -euo pipefail
[ "$$" = 1 ] || exec unshare --net --mount --pid --fork --kill-child --mount-proc bash "$0" "$@"

engine=$(mktemp -d "$1/engine-XXXXXX")
shift
ip link set lo up
# Podman keeps locks and state in /run and /dev/shm. Its layers cannot be stored on an overlay file system.
for folder in /run /dev/shm "$engine"; do mount -t tmpfs tmpfs "$folder"; done
# The host's name servers are out of reach here, and lookups can go unanswered while containers start.
printf 'nameserver 127.0.0.1\noptions timeout:1 attempts:1\n' >"$engine/resolv.conf"
[ ! -e /etc/resolv.conf ] || mount --bind "$engine/resolv.conf" /etc/resolv.conf

export CONTAINERS_CONF=$engine/containers.conf CONTAINERS_STORAGE_CONF=$engine/storage.conf
export ENGINE_SOCKET=$engine/engine.sock DOCKER_HOST=unix://$engine/engine.sock DOCKER_CONFIG=$engine/docker
# Podman has no BuildKit.
export DOCKER_BUILDKIT=0
export NODE_IMAGE=localhost/base DOCKER_CLI_IMAGE=localhost/docker-cli RABBITMQ_IMAGE=localhost/rabbitmq
export PROMETHEUS_IMAGE=localhost/prometheus GRAFANA_IMAGE=localhost/grafana
unset DOCKER_CONTEXT
# The printed commands say `docker compose`.
mkdir -p "$DOCKER_CONFIG/cli-plugins"
ln -s "$(type -P docker-compose)" "$DOCKER_CONFIG/cli-plugins"

# crun refuses hybrid cgroups, and Podman's default limits can exceed the host's.
cat >"$CONTAINERS_CONF" <<END
[containers]
default_ulimits = ["nofile=1024:1024", "nproc=2048:2048"]
log_driver = "k8s-file"
[network]
network_backend = "netavark"
network_config_dir = "$engine/networks"
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "file"
END
cat >"$CONTAINERS_STORAGE_CONF" <<END
[storage]
driver = "overlay"
graphroot = "$engine/storage"
runroot = "$engine/run"
END

add_libraries() { # add_libraries ROOT FILE…: ldd fails for a static program, which needs none
  { ldd "${@:2}" 2>/dev/null || true; } | sed -n 's|^\s[^/]*\(/\S*\) (.*|\1|p' | sort -u | xargs -r cp -L --parents -t "$1"
}

add_programs() { # add_programs ROOT NAME…
  local name
  mkdir -p "$1"/{bin,etc,tmp,usr/bin,usr/local/bin}
  chmod 1777 "$1/tmp"
  for name in sh env "${@:2}"; do
    cp -L "$(type -P "$name")" "$1/usr/local/bin/$name"
    add_libraries "$1" "$(type -P "$name")"
  done
  ln -s /usr/local/bin/sh "$1/bin/sh"
  ln -s /usr/local/bin/env "$1/usr/bin/env"
}

import_image() { # import_image ROOT NAME OPTION…
  tar -C "$1" -c . | podman import --quiet --change 'ENV PATH=/usr/local/bin:/usr/lib/erlang/bin:/usr/lib/rabbitmq/bin' "${@:3}" - "$2"
}

add_programs "$engine/base" node cp chmod chown find ln
# The folders and owners of node:26-slim, in which the user node can write only to its home and the temporary folders.
install -d -m 755 "$engine"/base/{home,media,mnt,opt,run,srv,var}
install -d -m 700 "$engine/base/root"
install -d -m 1777 "$engine/base/var/tmp"
install -d -m 755 -o 1000 -g 1000 "$engine/base/home/node"
printf 'root:x:0:0::/root:/bin/sh\nnode:x:1000:1000::/home/node:/bin/sh\n' >"$engine/base/etc/passwd"
printf 'root:x:0:\nnode:x:1000:\n' >"$engine/base/etc/group"
# Unlike the official one, this docker command is linked dynamically.
add_libraries "$engine/base" "$(type -P docker)"
import_image "$engine/base" "$NODE_IMAGE"
add_programs "$engine/cli" docker
import_image "$engine/cli" "$DOCKER_CLI_IMAGE"

if [ -n "${PETREL_TEST_EXTENDED:-}" ]; then
  rabbit=$engine/rabbitmq
  add_programs "$rabbit" basename cat df dirname getconf grep id ps readlink sed uname
  tar -C / -c usr/lib/{erlang,rabbitmq} | tar -C "$rabbit" -x
  add_libraries "$rabbit" /usr/lib/erlang/erts-*/bin/* /usr/lib/erlang/lib/*/priv/lib/*.so
  echo 'rabbitmq:x:999:999::/var/lib/rabbitmq:/bin/sh' >"$rabbit/etc/passwd"
  install -d -o 999 -g 999 "$rabbit"/var/{lib,log}/rabbitmq
  import_image "$rabbit" "$RABBITMQ_IMAGE" --change 'CMD ["rabbitmq-server"]' --change 'ENV HOME=/var/lib/rabbitmq'

  add_programs "$engine/prometheus" prometheus
  install -d -o 65534 -g 65534 "$engine/prometheus/prometheus"
  import_image "$engine/prometheus" "$PROMETHEUS_IMAGE" --change 'USER 65534:65534' --change 'ENTRYPOINT ["prometheus"]'

  # Neither Debian nor conda-forge has Grafana.
  add_programs "$engine/grafana" node
  cp "$(dirname "$0")/grafana-stand-in.mjs" "$engine/grafana"
  install -d -o 472 "$engine/grafana/var/lib/grafana"
  import_image "$engine/grafana" "$GRAFANA_IMAGE" --change 'USER 472' --change 'ENTRYPOINT ["node","/grafana-stand-in.mjs"]'
fi

podman system service --time 0 "$DOCKER_HOST" 2> >(grep -v systemd >&2) &
until [ -S "$ENGINE_SOCKET" ]; do sleep 0.1; done
podman --version
docker-compose version

# Podman leaves the schedule of health checks to systemd. This runs them until a container is healthy.
while sleep 2; do
  podman ps --quiet --filter health=starting --filter health=unhealthy | xargs -r -n 1 podman healthcheck run || true
done &>/dev/null &

status=0
PETREL_TEST_CONTAINERS=1 "$@" || status=$?
# Control groups are not in a namespace, so Podman has to remove them.
podman rm --all --force --time 0 &>/dev/null
exit "$status"
