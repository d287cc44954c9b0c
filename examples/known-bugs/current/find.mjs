// Usage: node find.mjs [NAME…]. Prints the report of each bug, and exits with 1 if one is not found.
import { simulation, SimulationFailure } from 'petrel/testing'
import * as bee from './bee/scenario.mjs'
import dbos from './dbos/scenario.mjs'
import graphile from './graphile/scenario.mjs'
import migrate from './migrate/scenario.mjs'
import mqtt from './mqtt/scenario.mjs'
import * as sio from './sio/scenario.mjs'
import * as tx from './tx/scenario.mjs'

const CRASH = 'no machine throws'

/** For each bug: its scenario, what its report says, and the other failures that the search must get past. */
const BUGS = {
  'aedes-loss': [mqtt, /a message was lost/],
  'bee-callback': [bee.withCallback, /unhandled promise rejection/, 'never processed'],
  'bee-scripts': [bee.withRestarts, /NOSCRIPT/, 'never processed', CRASH],
  'bee-start': [bee.plain, /never processed/, CRASH],
  'dbos-pending': [dbos, /never finishes[^]*PENDING/, CRASH],
  'drizzle-leak': [tx.drizzle, /the pool (?:lost a connection|is unusable)/],
  'graphile-crash': [graphile, /batchCompleteJobs/, 'never taken'],
  'graphile-idle': [graphile, /never taken/, CRASH],
  'knex-commit': [tx.knex, /half a transaction/],
  'knex-lock': [migrate, /never migrates/],
  'sequelize-crash': [tx.sequelize, /'error' event on Client/, 'the test body'],
  'streams-loss': [sio.cold, /an event was lost/, 'was repeated'],
  'streams-repeat': [sio.warm, /an event was repeated/, 'was lost'],
}

for (const name of process.argv.length > 2 ? process.argv.slice(2) : Object.keys(BUGS)) {
  if (!Object.hasOwn(BUGS, name)) throw new Error(`Unknown bug ${name}. Choose from: ${Object.keys(BUGS).join(', ')}`)
  const [scenario, symptom, ...known] = BUGS[name]
  const error = await simulation(scenario, { runs: 500, known }).catch((thrown) => thrown)
  const isFound = error instanceof SimulationFailure && symptom.test(error.message)
  console.log(`${name}: ${isFound ? 'found' : 'NOT FOUND'}\n${error?.message ?? ''}`)
  if (!isFound) process.exitCode = 1
}
