import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { planRun } from '../../explore/plan/plan-run.ts'
import { executeRun } from '../../explore/run/run.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { UsageError } from '../../explore/usage-error.ts'
import { outsidePromises } from '../../programs/host/microtasks.ts'
import { readText } from '../../runner/project/read-text.ts'
import * as testing from '../../runner/testing/index.ts'
import type { World } from '../../sim/world.ts'
import type { Detected } from './detect.ts'

/** What happened when the service was started in simulation. */
export interface Trial {
  /** Known if the service listened. */
  port?: number
  /** Known if the service answered a request for `/`. */
  status?: number
  readonly obstacles: string[]
  readonly notes: Set<string>
}

const MAX_STARTS = 6
const SHOWN_LINES = 10
/** The source of a stub module that accepts any use. It replaces an unsupported package, to reveal the next problem. */
const ANYTHING = `const anything = () => new Proxy(function () {}, { apply: anything, construct: anything,
  get: (target, key) => key === Symbol.toPrimitive ? () => '' : key === 'then' || typeof key === 'symbol' || key in target ? target[key] : anything() })
module.exports = anything()`

export async function tryService(detected: Detected): Promise<Trial> {
  const trial: Trial = { obstacles: [], notes: new Set(detected.notes) }
  const folder = mkdtempSync(join(tmpdir(), 'petrel-init-'))
  const modules: Record<string, string> = {}
  try {
    writeFileSync(join(folder, 'anything.cjs'), ANYTHING)
    for (let count = 0; count < MAX_STARTS; count++) {
      const obstacle = await start(detected, modules, trial).catch((error: unknown) => {
        if (error instanceof UsageError) return error.message
        throw error
      })
      if (obstacle === undefined || trial.obstacles.includes(obstacle)) break
      trial.obstacles.push(obstacle)
      const refused = /modules: \{ '([^']+)'/.exec(obstacle)?.[1]
      if (refused === undefined || refused === 'name' || refused in modules) break
      modules[refused] = join(folder, 'anything.cjs')
    }
  } finally {
    rmSync(folder, { recursive: true })
  }
  return trial
}

/** Returns the first obstacle. */
async function start(
  { api, servers }: Detected,
  modules: Record<string, string>,
  trial: Trial,
): Promise<string | undefined> {
  const services: Record<string, testing.ServiceOptions | testing.ServiceProvider> = { api: { ...api, modules } }
  for (const { host, factory, options, schemaFiles, migrate } of servers)
    services[host] = (Reflect.get(testing, factory) as typeof testing.postgres)({
      ...options,
      ...(schemaFiles.length > 0 && { schema: schemaFiles.map((path) => readText(path)) }),
      ...(migrate && { migrate: { ...migrate, modules } }),
    })
  const script = testing.defineSimulation({ name: 'init', services }, async (sim) => {
    await sim.eventually(() => sim.service('api').port(), { timeout: '2m' })
    // The first port may be for metrics, or a random one for the service's own workers.
    const ports = (): number[] => [...world.kernels.connections.portsOf(world.node('api'))]
    const wanted = Number(api.env?.['PORT'])
    if (!ports().includes(wanted)) await sim.sleep('10s')
    trial.port = ports().includes(wanted) ? wanted : (ports().sort((a, b) => a - b)[0] ?? sim.service('api').port())
    trial.status = (await fetch(`http://api:${trial.port}/`, { redirect: 'manual' })).status
  })
  let world!: World
  const scenario: Scenario = {
    ...script,
    topology: (...items) => {
      const topology = script.topology(...items)
      return { ...topology, direct: (given, plan) => topology.direct!((world = given), plan) }
    },
  }
  await scenario.prepare?.()
  const { violations } = await outsidePromises(() => executeRun(scenario, planRun(scenario, 1, scenario.defaults)))
  const { notices, output } = world.node('api')
  for (const notice of notices) trial.notes.add(notice)
  const [violation] = violations
  if (violation === undefined && trial.status! < 500) return undefined
  const lines = violation ? [violation.summary, ...violation.because] : [`GET / gave ${trial.status ?? 'no response'}.`]
  const printed = output.filter((line) => !/^\s+at /.test(line) && !lines.some((shown) => shown.includes(line)))
  return world.secrets.mask([...lines, ...printed.slice(-SHOWN_LINES).map((line) => `api printed: ${line}`)].join('\n'))
}
