# All five systems from their generated Compose files, with killed containers
[ -x /usr/lib/rabbitmq/bin/rabbitmq-server ] || from_debian rabbitmq-server || return 0
PETREL_TEST_EXTENDED=1 containers
