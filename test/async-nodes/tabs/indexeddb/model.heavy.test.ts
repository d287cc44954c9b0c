import { expect, test } from 'vitest'
import { defineAsyncScenario, outsidePromises, planRun, role } from '../../../../index.ts'
import { worldOf } from '../../../../explore/run/run.ts'
import { RACES, run } from './races.page.mjs'

const FAULTS = {
  close: { restartAfterMs: 9000 },
  pause: { forMs: 2500 },
  'storage-full': { forMs: 3000 },
  'storage-lost': { forMs: 3000 },
}

let trial

function start({ id }) {
  // The run without faults has no race, and a page that is loaded again takes no part.
  if (trial === undefined || trial.loaded.has(id)) return
  const { name, faults, loaded, outcomes } = trial
  const fault = async (kind) => void faults.push({ kind, node: id, ...FAULTS[kind] })
  loaded.add(id)
  void run(name, id === 'tab1' ? 'a' : 'b', fault).then((outcome) => id === 'tab2' && outcomes.push(outcome))
}

const tab = role({ browser: 'default', count: 2, start })
const scenario = defineAsyncScenario({
  name: 'races',
  roles: { tab },
  actions: 0,
  durationMs: 20_000,
  faults: { kinds: [] },
})

function outcomeOf(name, seed) {
  const plan = { ...planRun(scenario, seed, scenario.defaults), faults: [] }
  trial = { name, loaded: new Set(), faults: [], outcomes: [] }
  const { faults, outcomes } = trial
  const world = worldOf(scenario, plan)
  do {
    for (const fault of faults.splice(0)) world.inject(fault)
    world.run(8000, () => faults.length + outcomes.length > 0)
  } while (faults.length > 0)
  world.kernels.dispose()
  trial = undefined
  return outcomes[0] ?? world.findings[0]?.summary ?? 'no outcome'
}

test.each(Object.entries(RACES))('%s', async (name, { outcomes }) => {
  await scenario.prepare()
  const seeds = Array.from({ length: outcomes.length > 1 ? 40 : 3 }, (_, index) => index + 1)
  const seen = await outsidePromises(() => seeds.map((seed) => outcomeOf(name, seed)))
  expect([...new Set(seen)].sort()).toEqual(outcomes)
})
