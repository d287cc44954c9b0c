# Bugs in jobs of node-cron, @nestjs/schedule, BullMQ and pg-boss are found, and their fixes pass
# Slices: node-cron nestjs bullmq pg-boss
databases
pack || return 0
mkdir "$work/schedulers-$slice"
cp test/service-checks/search/schedulers/*.* "$work/schedulers-$slice"
cd "$work/schedulers-$slice"
step 'install schedulers' 600 npm install --silent --ignore-scripts "$tarball" || return 0
step 'bugs in scheduled jobs are found' 1800 env "PETREL_POSTGRES_BIN=${PETREL_TEST_POSTGRES_BINS%%:*}" \
  "PETREL_REDIS_BIN=$PETREL_TEST_REDIS_BIN" node find.mjs "$slice" || true
