import { inspect } from 'node:util'
import { posix } from 'node:path'
import type { FaultNow } from '../../sim/faults/faults.ts'
import { fileError } from '../../nodejs/host/errors.ts'
import { adopt } from '../../nodejs/host/realm/adopt.ts'
import { HOME } from '../../nodejs/helpers/place.ts'
import { hasNextVersion } from './candidates.ts'
import { toMs } from './duration.ts'
import { GRACE_MS } from './injector.ts'
import { readMail } from './mail.ts'
import { beginFailover, beginLag } from './replication.ts'
import type { ScriptRun } from './script-run.ts'
import type { Replica } from './services.ts'
import type { Duration, ServiceHandle } from './types.ts'
import type { PlainData } from '../../sim/machine/machine.ts'
import type { QueryContext } from '../../stores/contract/service-provider.ts'

/** Long enough for the peers of a stopped process to see its connections close. */
export const DRAIN_MS = 50

/** Remembers a call until it settles, so that a missing `await` can be reported. */
export type Track = <Result>(name: string, work: () => Promise<Result>) => Promise<Result>

export function serviceHandle(run: ScriptRun, name: string, track: Track): ServiceHandle {
  const { services, injector, world } = run
  const replicas = services.named(name)
  const { node: first, plan } = replicas[0]!
  const owner = (): Replica['node'] => {
    if (replicas.every(({ node }) => node.disk === first.disk)) return first
    throw new TypeError(`Each replica of ${name} has its own disk. Choose one: sim.service('${first.id}').`)
  }
  const readBytes = (path: string): Buffer => {
    const bytes = owner().readBytes(posix.resolve(HOME, path))
    if (bytes === undefined) throw fileError('ENOENT', 'open', path)
    return Buffer.from(bytes)
  }
  const stop = (method: string, faultOf: (node: string) => FaultNow) => (): Promise<void> =>
    track(`sim.service('${name}').${method}()`, async () => {
      run.evidence.hasManualFaults = true
      await run.act(() => {
        for (const { node } of replicas) {
          node.lost = true
          injector.begin(faultOf(node.id))
        }
      })
      await run.until(() => (replicas.some(({ node }) => node.up && node.lost) ? Infinity : 0))
      await run.sleep(DRAIN_MS)
    })
  const start = (): Promise<void> =>
    track(`sim.service('${name}').start()`, async () => {
      await run.act(() => replicas.forEach((replica) => services.start(replica)))
      await run.ready(() => replicas)
      await run.sleep(DRAIN_MS)
    })
  const kill = stop('kill', (node) => ({ kind: 'kill', node }))
  return {
    port: () => {
      const [port] = replicas.flatMap(({ node }) => world.kernels.connections.portsOf(node))
      if (port === undefined) throw new Error(`The service ${name} is not listening on any port.`)
      return port
    },
    output: () => adopt(replicas.flatMap(({ node }) => node.output)),
    requests: () => {
      const requests = run.traffic.requests().filter(({ to }) => replicas.some(({ node }) => node.id === to))
      if (requests.some(({ from, status = 0 }) => from === run.test.id && status >= 400))
        run.evidence.add('requests read')
      return structuredClone(requests)
    },
    mails: () => {
      const own = run.traffic.mails().filter(({ to }) => replicas.some(({ node }) => node.id === to))
      return track(`sim.service('${name}').mails()`, async () => adopt(await Promise.all(own.map(readMail))))
    },
    readFile: (path) => readBytes(path).toString(),
    readBytes,
    files: (folder = HOME) => {
      const prefix = posix.join(posix.resolve(HOME, folder), '/')
      const { disk, machine } = owner()
      const unchanged = machine?.mount?.initial?.paths.filter((path) => !disk.seeded?.has(path)) ?? []
      const paths = [...disk.paths, ...unchanged].filter((path) => path.startsWith(prefix) && !path.endsWith('/'))
      return adopt(paths.map((path) => path.slice(prefix.length)).sort())
    },
    kill,
    powerOff: stop('powerOff', (node) => ({ kind: 'power-loss', node })),
    terminate: stop('terminate', (node) => ({ kind: 'deploy', node, graceMs: GRACE_MS })),
    deploy: () => track(`sim.service('${name}').deploy()`, () => rollOut(run, replicas)),
    start,
    lag: (duration) => track(`sim.service('${name}').lag()`, () => lag(run, replicas[0]!, duration)),
    failover: <Result>(work: () => Result) =>
      track(`sim.service('${name}').failover()`, async (): Promise<Awaited<Result>> => {
        await stallStandby(run, replicas[0]!, work)
        try {
          return await work()
        } finally {
          await kill()
          await start()
        }
      }),
    query: <Result>(statement: string, parameters?: readonly unknown[]) =>
      track(`sim.service('${name}').query()`, async () => {
        if (plan.provider?.query === undefined)
          throw new TypeError(`The service ${name} is not a database. Only services such as postgres() can be queried.`)
        const context = queryContext(run, name)
        const source = world.io?.locators.get(run.test.id)?.()
        const result: unknown = await plan.provider.query(context, statement, parameters)
        const detail = world.io && {
          service: name,
          statement,
          parameters: parameters === undefined ? '' : inspect(parameters),
          result: inspect(result),
          source,
        }
        world.note(run.test, 'query', detail as PlainData)
        return adopt(result) as Result
      }),
  }
}

export function queryContext(run: ScriptRun, name: string): QueryContext {
  return {
    name,
    until: (condition) => run.until(() => (condition() ? 0 : Infinity)),
    machine: run.world.node(name).machine!,
  }
}

async function lag(run: ScriptRun, replica: Replica, duration: Duration | undefined): Promise<void> {
  const { plan } = replica
  if (plan.primary === undefined)
    throw new TypeError(`${plan.name} is not a read replica. Create one with db.replica().`)
  const ms = duration === undefined ? Infinity : toMs(duration)
  run.evidence.hasManualFaults = true
  await run.act(() => {
    const end = beginLag(run, replica)
    const release = (): void => void (run.holds.delete(release) && run.injector.defer(end))
    run.holds.add(release)
    if (ms < Infinity) void run.sleep(ms).then(release)
  })
}

async function stallStandby(run: ScriptRun, database: Replica, work: unknown): Promise<void> {
  const { plan } = database
  if (plan.provider?.beginFailover === undefined)
    throw new TypeError(`${plan.name} cannot fail over. Only postgres() and redis() can.`)
  if (typeof work !== 'function') throw new TypeError('failover() takes a function that makes the writes to lose.')
  await run.ready(() => [database])
  await run.act(() => beginFailover(run, database))
}

/** Replaces one replica after another, so that old and new ones serve together. */
async function rollOut(run: ScriptRun, replicas: readonly Replica[]): Promise<void> {
  run.evidence.hasManualFaults = true
  for (const replica of replicas) {
    const { node } = replica
    // Another fault can end the process before it is replaced.
    do {
      await run.act(() => (node.lost || node.ended) && run.services.start(replica))
      await run.ready(() => [replica])
      await run.act(() =>
        run.injector.begin({ kind: 'deploy', node: node.id, graceMs: GRACE_MS, upgrade: hasNextVersion(node) }),
      )
      await run.ready(() => [replica])
    } while (hasNextVersion(node) && !node.ended)
    await run.sleep(DRAIN_MS)
  }
}
