# All five systems in containers: faults, backups, monitoring, an upgrade from 0.9, and the commands of their first pages
[ -x /usr/lib/rabbitmq/bin/rabbitmq-server ] || from_debian rabbitmq-server || return 0
type -P curl >/dev/null || from_debian curl || return 0
from_conda prometheus prometheus || return 0

released_package || true
PATH=$work/prometheus/bin:$PATH PETREL_TEST_EXTENDED=1 containers
