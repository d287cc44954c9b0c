import type { ClusterView, NodeView } from '../../checks/property.ts'
import type { AnyMachine } from '../../sim/machine/machine.ts'
import type { StepReader } from '../../sim/protocols/steps.ts'
import { aFactor, aFlag, aText, type Fields, fits } from '../../sim/validation/checked.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { QueryContext, ServiceProvider } from '../contract/service-provider.ts'
import { cleanUpAtExit } from './engine/directories.ts'
import type { Channel, Driver, Failover, QueryCodec } from './engine/driver.ts'
import { compiled, unavailable } from './engine/installation.ts'
import { type DatabaseContext, DatabaseNode, machineOver } from './engine/node.ts'
import { createStore, leaseServer, RUN_START } from './engine/pool.ts'
import { type Query, Session, valueOf } from './engine/session.ts'
import { unsupported } from './external/host.ts'
import type { Database, DatabaseOptions } from './types.ts'

export const DEFAULT_MAX_STATEMENT_CPU_MS = 5000

/** A server takes its schedule from the low 32 bits and the last three digits of its seed, which this leaves alone. */
const RANDOM_VARIANT_STEP = 1000 * 2 ** 32

export const DATABASE_OPTIONS: Fields = {
  binaries: aText,
  faults: aFlag,
  maxStatementCpuMs: aFactor,
  settings: fits(
    'an object of strings, numbers and booleans, by the name of the setting',
    (value) =>
      typeof value === 'object' &&
      value !== null &&
      Object.entries(value).every(
        ([name, item]) =>
          /^[a-z][\w.-]*$/i.test(name) &&
          /string|number|boolean/.test(typeof item) &&
          !/[\0\r\n]|(?:^| )--/.test(String(item)),
      ),
  ),
}

/** Refuses settings that would expose the server or make runs unrepeatable. */
export function rejectReservedSettings(
  owner: string,
  names: readonly string[],
  isReserved: (name: string) => boolean,
): void {
  const name = names.find(isReserved)
  if (name !== undefined)
    throw new UsageError(
      'bad-option',
      `${owner}: the simulation controls the setting ${name}. Remove it from settings.`,
    )
}

export interface Protocol extends Pick<ServiceProvider, 'describeRequest' | 'fixtures'> {
  /** Creates a reader that knows nothing about the server, for a connection to one that is down. */
  readonly steps: () => StepReader
  /** Creates the standby of one run, if the database can fail over. `name` is its host name. */
  readonly failover?: (node: DatabaseNode, name: string) => Failover
}

const startedNodes = new WeakMap<AnyMachine, DatabaseNode>()

/** Undefined unless the machine is a database that has started. */
export function startedNodeOf(machine: AnyMachine): DatabaseNode | undefined {
  return startedNodes.get(machine)
}

export function databaseOf<Result>(
  driver: Driver,
  { faults = true }: DatabaseOptions,
  { failover, ...protocol }: Protocol,
  firstStart = (ctx: DatabaseContext): DatabaseNode => startNode(driver, ctx),
): Database<Result> {
  cleanUpAtExit()
  // The nodes, keyed both by machine and by disk. The disk is the only object that lasts for exactly one run.
  const nodes = new WeakMap<object, DatabaseNode>()
  const database = { isSpared: !faults, describe: driver.describe, limits: driver.external?.limits }
  const machine = (): AnyMachine => {
    const handlers = machineOver((ctx) => {
      const node = nodes.get(ctx.disk) ?? firstStart(ctx)
      nodes.set(ctx.disk, node).set(created, node)
      startedNodes.set(created, node)
      let standby: Failover | undefined
      node.failover ??=
        failover &&
        (() => {
          requireNativeEngine(driver, `A failover of ${ctx.self}`)
          return (standby ??= failover(node, ctx.self))
        })
      return node
    })
    const created: AnyMachine = { ...handlers, database }
    return created
  }
  const query = (
    source: ClusterView | NodeView | QueryContext,
    statement: string,
    parameters: readonly unknown[] = [],
  ): unknown => {
    if (typeof statement !== 'string' || !Array.isArray(parameters))
      throw new UsageError(
        'bad-query',
        'Call sim.service(name).query(statement, [parameters]) in a test, or database.query(view, statement, [parameters]) in a property.',
      )
    const found = ('nodes' in source ? source.nodes : [source]).flatMap(
      (one) => nodes.get((one as QueryContext).machine) ?? [],
    )
    const [node] = found
    if (node === undefined || found.length > 1)
      throw new UsageError(
        'bad-query',
        `query() needs exactly one started node of this database, but found ${found.length}. List it in services, and pass view.node(name) to choose among several.`,
      )
    node.beforeInput?.()
    if (!('name' in source)) return node.session.queryNow(statement, parameters)
    const started = node.session.query(statement, parameters)
    node.store!.queried?.(statement, parameters)
    node.afterQuery()
    return resultOf(started, source)
  }
  return {
    faults,
    machine,
    isAvailable: () => isAvailable(driver),
    ...protocol,
    ...(failover && { beginFailover: (started: AnyMachine) => nodes.get(started)!.beginFailover() }),
    steps: (server) => (server && nodes.get(server.machine)?.store!.steps(server.socket)) ?? protocol.steps(),
    holdCommit: (server, hold) => nodes.get(server.machine)!.holdCommit(server.socket, hold),
    state: (_query, context) => {
      const node = nodes.get(context.machine)!
      return node.store!.state((createCodec) => channelTo(node, context, createCodec))
    },
    query: query as Database<Result>['query'],
  }
}

export function requireNativeEngine({ external }: Driver, feature: string): void {
  if (external !== undefined) throw unavailable(unsupported(feature).message)
}

function isAvailable(driver: Driver): boolean {
  try {
    driver.describe()
    if (driver.external === undefined) compiled(driver.isThreaded === true ? 'threaded' : 'preload')
    return true
  } catch (error) {
    if (error instanceof UsageError && error.code === 'unavailable') return false
    throw error
  }
}

export function startNode(driver: Driver, ctx: DatabaseContext): DatabaseNode {
  if (ctx.kernel === undefined)
    throw new UsageError(
      'no-kernel',
      `${ctx.self} is a database, which this mode does not support. Run it with petrel run or simulation().`,
    )
  const hosts = ctx.kernel.hosts()
  if (
    driver.peers !== undefined &&
    !(driver.peers.includes(ctx.self) && driver.peers.every((peer) => hosts.includes(peer)))
  )
    throw new UsageError(
      'bad-option',
      `The replicaSet of ${ctx.self} must list the service names of all members, including its own, but is ${driver.peers.join(', ')}.`,
    )
  // Locate the server's installation now, because code in a test body cannot access the host.
  driver.describe()
  const perform = leaseServer(driver, ctx.self)
  const randomVariant = (ctx.kernel.randomMask?.() ?? 0) & 0xff
  const seed = ctx.random.integer(0, 2 ** 31 - 1) + randomVariant * RANDOM_VARIANT_STEP
  perform((server) => server.reset(seed, RUN_START))
  return new DatabaseNode(driver, new Session(driver, perform, () => RUN_START), perform(createStore))
}

function channelTo(node: DatabaseNode, context: QueryContext, createCodec: () => QueryCodec): Channel {
  const connection = node.session.addChannel(createCodec)
  return {
    query: <Result>(statement: string, parameters: readonly unknown[] = []) => {
      const started = node.session.query(statement, parameters, connection)
      node.afterQuery()
      return resultOf(started, context) as Promise<Result>
    },
    close: () => {
      node.session.close(connection)
      node.afterQuery()
    },
  }
}

/** Runs in a test body, where the global timers are virtual. */
async function resultOf(query: Query, { until }: QueryContext): Promise<unknown> {
  // Even a finished query takes a moment, so that a loop that polls the database lets the services run.
  await new Promise((resolve) => setTimeout(resolve, 1))
  if (query.outcome === undefined) await until(() => query.outcome !== undefined)
  return valueOf(query.outcome!)
}
