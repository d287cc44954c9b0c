// Prints how many simulated worlds are still alive after four short runs. With a bug, each node loads the scenario.
import { queryObjects } from 'node:v8'
import { executeRun, outsidePromises, planRun, World } from '../../../dist/index.js'
import { findScenario, loadCatalogue } from '../../../dist/runner/project/catalogue.js'

const NAME = 'job-queue@deployed'
const SEED_WITH_DATAGRAMS = 3
const scenario = findScenario(await loadCatalogue(process.argv[2], [NAME]), NAME)
const settings = { ...scenario.defaults, durationMs: 1000, operations: 3, bug: 'stale-fail' }
await outsidePromises(() => {
  for (let run = 0; run < 4; run++)
    executeRun(scenario, planRun(scenario, SEED_WITH_DATAGRAMS, settings, { nemesis: [] }))
  process.stdout.write(`${queryObjects(World, { format: 'count' })}`)
})
