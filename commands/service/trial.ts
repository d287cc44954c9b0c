import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { planRun } from '../../explore/plan/plan-run.ts'
import { executeRun } from '../../explore/run/run.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { unknownHosts } from '../../nodejs/builtins/sockets/unknown-hosts.ts'
import { outsidePromises } from '../../nodejs/host/microtasks.ts'
import { readText } from '../../runtime/text/read-text.ts'
import * as testing from '../../runner/testing/index.ts'
import type { World } from '../../sim/world.ts'
import type { Detected } from './detect.ts'

/** What happened in one start of the service in simulation. */
export interface Start {
  /** Known if the service listened. */
  port?: number
  /** Known if the service answered a request for `/`. */
  status?: number
  /** Undefined if the service came up. */
  failure?: Failure
  /** The host names that it looked up in vain. */
  readonly unknownHosts: Set<string>
  readonly notices: string[]
}

export interface Failure {
  /** `servers`: they could not be prepared, so the service never ran. `host`: this machine cannot run them at all. */
  readonly of: 'host' | 'servers' | 'service'
  readonly text: string
}

/** The source of a stub module that accepts any use. It replaces an unsupported package, to reveal the next problem. */
const ANYTHING = `const anything = () => new Proxy(function () {}, { apply: anything, construct: anything,
  get: (target, key) => key === Symbol.toPrimitive ? () => '' : key === 'then' || typeof key === 'symbol' || key in target ? target[key] : anything() })
module.exports = anything()`
const SHOWN_LINES = 10
/** A frame of a stack, or the bytes of a buffer in a printed error. */
const NOISE = /^\s+at |<Buffer /

/** Starts the service once, with stubs for some packages. `scratch` is a folder for temporary files. */
export async function startService(detected: Detected, stubbed: readonly string[], scratch: string): Promise<Start> {
  const start: Start = { unknownHosts: new Set(), notices: [] }
  const onUnknownHost = (name: unknown): void => void start.unknownHosts.add(name as string)
  let world!: World
  const body: testing.SimulationBody = async (sim) => {
    await sim.eventually(() => sim.service('api').port(), { timeout: '2m' })
    // The first port may be for metrics, or a random one for the service's own workers.
    const ports = (): number[] => [...world.kernels.connections.portsOf(world.node('api'))]
    const wanted = Number(detected.env['PORT'] ?? detected.fromFiles['PORT'])
    if (!ports().includes(wanted)) await sim.sleep('10s')
    start.port = ports().includes(wanted) ? wanted : (ports().sort((a, b) => a - b)[0] ?? sim.service('api').port())
    start.status = (await fetch(`http://api:${start.port}/`, { redirect: 'manual' })).status
    // Clients such as Prisma start in the background, and may fail only now.
    await sim.sleep('5s')
  }
  unknownHosts.subscribe(onUnknownHost)
  try {
    const script = testing.defineSimulation({ name: 'init', services: servicesOf(detected, stubbed, scratch) }, body)
    const scenario = showingWorld(script, (given) => (world = given))
    await scenario.prepare?.()
    const { violations } = await outsidePromises(() => executeRun(scenario, planRun(scenario, 1, scenario.defaults)))
    const { output } = world.node('api')
    start.notices.push(...world.node('api').listCaveats())
    const [violation] = violations
    if (violation === undefined && start.status! < 500) return start
    const lines = violation
      ? [violation.summary, ...violation.because]
      : [`GET / gave ${start.status ?? 'no response'}.`]
    return { ...start, failure: { of: 'service', text: world.secrets.mask(failureText(lines, output)) } }
  } catch (error) {
    if (!(error instanceof UsageError)) throw error
    return {
      ...start,
      failure: {
        of: error.code === 'unavailable' ? 'host' : 'servers',
        text: withoutRepeats(error.message.split('\n')).join('\n'),
      },
    }
  } finally {
    unknownHosts.unsubscribe(onUnknownHost)
  }
}

function servicesOf(
  { api, env, servers, fakes }: Detected,
  stubbed: readonly string[],
  scratch: string,
): Record<string, testing.ServiceOptions | testing.ServiceProvider | testing.FakeService> {
  const stub = join(scratch, 'anything.cjs')
  writeFileSync(stub, ANYTHING)
  const common = { env, modules: Object.fromEntries(stubbed.map((name) => [name, stub])) }
  const services: Record<string, testing.ServiceOptions | testing.ServiceProvider | testing.FakeService> = {
    api: { ...api, ...common },
  }
  for (const { host, factory, options, preamble, schemaFiles, migrate } of servers) {
    const schema = [preamble ?? [], schemaFiles.map((path) => readText(path))].flat()
    services[host] = (Reflect.get(testing, factory) as typeof testing.postgres)({
      ...options,
      ...(schema.length > 0 && { schema }),
      ...(migrate && { migrate: { ...migrate, ...common } }),
    })
  }
  for (const host of fakes) services[host] = testing.httpFake()
  return services
}

function showingWorld(script: Scenario, show: (world: World) => World): Scenario {
  return {
    ...script,
    topology: (...items) => {
      const topology = script.topology(...items)
      return { ...topology, direct: (world, plan) => topology.direct!(show(world), plan) }
    },
  }
}

function failureText(report: readonly string[], output: readonly string[]): string {
  const lines = withoutRepeats(report.flatMap((text) => text.split('\n')))
  const shapes = lines.map(shapeOf)
  const printed = withoutRepeats(output).filter(
    (line) => !NOISE.test(line) && !shapes.some((shown) => shown.includes(shapeOf(line))),
  )
  return [...lines, ...printed.slice(-SHOWN_LINES).map((line) => `api printed: ${line}`)].join('\n')
}

/** A service that is restarted prints its error each time, with another process id and time. */
export function shapeOf(text: string): string {
  return stripVTControlCharacters(text).replaceAll(/\d+/g, '0').trim()
}

function withoutRepeats(lines: readonly string[]): readonly string[] {
  const seen = new Set<string>()
  return lines.filter((line) => !seen.has(shapeOf(line)) && seen.add(shapeOf(line)))
}
