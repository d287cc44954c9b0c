# All five systems in containers: faults, backups, monitoring, an upgrade from 0.7, and the commands of their first pages
[ -x /usr/lib/rabbitmq/bin/rabbitmq-server ] || from_debian rabbitmq-server || return 0
type -P curl >/dev/null || from_debian curl || return 0
from_conda prometheus prometheus || return 0

local release=d5e6c6f1 released=
if git cat-file -e "$release" 2>/dev/null; then
  released=$work/release-0.7
  mkdir "$released"
  git archive "$release" | tar -C "$released" -x
  step 'build release 0.7' 900 npm ci --silent --prefer-offline --prefix "$released" || return 0
else
  skip 'the upgrade of containers from 0.7 (needs the history of the repository)'
fi
PATH=$work/prometheus/bin:$PATH PETREL_TEST_RELEASED_PACKAGE=$released PETREL_TEST_EXTENDED=1 containers
