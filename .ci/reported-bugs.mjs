// Runs a default sweep for each bug from a public report, and prints the pass and the run that find it.
// Usage: node .ci/reported-bugs.mjs [BUG…], in a built clone
import { spawnSync } from 'node:child_process'
import { reportedBrokerBugs } from '../dist/scenarios/reported-bugs/broker.js'
import { reportedDhtBugs } from '../dist/scenarios/reported-bugs/dht.js'
import { reportedRaftBugs } from '../dist/scenarios/reported-bugs/raft.js'

const MAX_MISSED = 2
const chosen = process.argv.slice(2)
let missed = 0

for (const [scenario, bugs] of Object.entries({
  'raft-kv': reportedRaftBugs,
  broker: reportedBrokerBugs,
  'dht-kv': reportedDhtBugs,
})) {
  for (const { id, source } of bugs.filter((bug) => chosen.length === 0 || chosen.includes(bug.id))) {
    const command = `dist/cli.js run ${scenario} --bug ${id} --bail --no-shrink --jobs 1 --json`
    const sweep = JSON.parse(spawnSync(process.execPath, command.split(' '), { encoding: 'utf8' }).stdout)
    const [failure] = sweep.failures
    if (failure === undefined) missed++
    const result = failure
      ? `${failure.strategy ?? 'default'} run ${Number(failure.seed)}: ${failure.property}`
      : `missed (${sweep.verdict})`
    process.stdout.write(`${id}  ${result}  ${source}\n`)
  }
}
if (missed > MAX_MISSED) process.exitCode = 1
