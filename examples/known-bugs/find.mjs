// Usage: node find.mjs [PATTERN]. Exits with 1 unless each NAME-old shows its bug and each NAME-new passes.
import { simulation } from 'petrel/testing'
import config from './petrel.config.mjs'

const SYMPTOMS = {
  graphile: /pg_namespace_nspname_index/,
  sequelize: /current transaction is aborted/,
  'rate-limit-postgresql': /session_id_fkey/,
  postgres: /UNSAFE_TRANSACTION/,
  'pg-boss': /The process crashed/,
  ratelimiter: /the same quota/,
  ioredis6: /never settles/,
  bullmq: /never processed/,
  lowdb: /valid\s+JSON|JSON\s+input/,
  'lowdb-shared': /ENOENT.*rename/,
  nedb: /A value is lost/,
  'atomic-file': /A value is lost/,
  'atomic-directory': /A value is lost/,
  'atomic-order': /The older write wins/,
  'persist-read': /valid storage file/,
  'persist-write': /valid storage file/,
  lockfile: /two holders/,
  'proper-lockfile': /two holders/,
  ws: /had no listener/,
  'socket-io': /never settles/,
  'fetch-truncated': /never settles/,
  'fetch-split': /Premature\s+close/,
  agentkeepalive: /socket hang up|ECONNRESET/,
}

for (const scenario of config.scenarios.filter(({ name }) => name.match(process.argv[2]))) {
  const [, bug, version] = /(.*)-(old|new)/.exec(scenario.name)
  // The manual lists this bug as missed.
  if (bug === 'ioredis5') continue
  const report = await simulation(scenario, { onSummary() {} }).catch((error) => error.message)
  const isExpected = version === 'old' ? SYMPTOMS[bug].test(report ?? '') : report === undefined
  const outcome = report ?? `PASS ${scenario.name}`
  console.log(isExpected ? outcome.split('\n')[0] : `UNEXPECTED ${outcome}`)
  if (!isExpected) process.exitCode = 1
}
