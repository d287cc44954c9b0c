# Fakes, queues, buckets, read replicas and failover, through published client libraries
databases
project .ci/outside --ignore-scripts || return 0
step 'outside systems with their client libraries' 1200 env "PETREL_POSTGRES_BIN=${PETREL_TEST_POSTGRES_BINS%%:*}" \
  "PETREL_REDIS_BIN=$PETREL_TEST_REDIS_BIN" node --test --test-concurrency=1 || true
