import { EPOCH_MS } from '../../../sim/node/clock.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import type { Driver, ExternalDriver, Inspection, Server, Store } from './driver.ts'
import { unavailable } from './installation.ts'
import { Session } from './session.ts'
import { Supervisor, type Time } from './supervisor.ts'

/** When a run starts. The server is set up in the hour before. */
export const RUN_START: Time = { wallUs: EPOCH_MS * 1000, monotonicUs: 3_600_000_000 }
export const SETUP_START: Time = { wallUs: RUN_START.wallUs - RUN_START.monotonicUs, monotonicUs: 0 }

const MAX_SERVERS = 8
const MAX_INTERLEAVED_RUNS = 3
/** Reading a large catalog can take longer than any statement of a run may. */
const MAX_INSPECTION_CPU_MS = 60_000

interface Entry {
  readonly key: string
  readonly slot: string | undefined
  readonly server: Server
  owner: object | undefined
}

/** The servers of this thread, least recently leased first. */
const entries = new Set<Entry>()
const storeFactories = new WeakMap<Server, () => Store>()

export function createStore(server: Server): Store {
  return storeFactories.get(server)!()
}

/**
 * Returns a function that performs a step on the server of one run. Nothing signals that a run is over: a debugger may
 * keep one paused, and a liveness check starts a second one. So a new run takes over the server of the previous one, and
 * if that continues after all, its steps are repeated on another server.
 */
export function leaseServer(driver: Driver, name: string): <Result>(step: (server: Server) => Result) => Result {
  const steps: ((server: Server) => unknown)[] = []
  let entry: Entry | undefined
  return (step) => {
    try {
      if (entry?.owner !== steps) {
        entry = take(driver, name, entry !== undefined)
        entry.owner = steps
        for (const earlier of steps) earlier(entry.server)
      }
      steps.push(step)
      return step(entry.server)
    } catch (error) {
      if (entry?.owner === steps) discard(entry)
      // A problem of the host, such as a full disk, must not count as a failure of the code under test.
      throw error instanceof UsageError
        ? error
        : unavailable(`Cannot run the server of ${name}: ${(error as Error).message}`)
    }
  }
}

function take(driver: Driver, name: string, isResuming: boolean): Entry {
  const key = `${driver.key} ${name}`
  const matching = [...entries].filter((entry) => entry.key === key)
  const needsAnother = matching.length < (isResuming ? MAX_INTERLEAVED_RUNS : 1)
  const slot = driver.external?.slotOf(name)
  if (needsAnother && slot !== undefined && (!isResuming || driver.external?.isExclusive === true))
    for (const other of entries) if (other.slot === slot) discard(other)
  // A resumed run evicts nothing, or a run with many databases would evict its own at every step.
  if (needsAnother && !isResuming && entries.size >= MAX_SERVERS) discard([...entries][0]!)
  const entry = needsAnother ? { key, slot, server: createServer(driver, name), owner: undefined } : matching[0]!
  entries.delete(entry)
  entries.add(entry)
  return entry
}

function discard(entry: Entry): void {
  entry.owner = undefined
  entries.delete(entry)
  entry.server.close()
}

function inspectionOf(driver: Driver, server: Server): Inspection {
  server.reset(0, RUN_START)
  const session = new Session(
    { ...driver, maxStatementCpuMs: MAX_INSPECTION_CPU_MS },
    (step) => step(server),
    () => RUN_START,
  )
  const reports: Buffer[] = []
  session.onAccess = (_, report) => reports.push(report)
  const query = <Result>(text: string): Result | undefined => {
    const started = session.query(text)
    session.hurry()
    return started.outcome !== undefined && 'value' in started.outcome ? (started.outcome.value as Result) : undefined
  }
  return { query, reports }
}

function createExternalServer(driver: Driver, external: ExternalDriver, name: string): Server {
  const server = external.createServer()
  try {
    external.setUp?.(server, name)
    storeFactories.set(server, driver.inspect(inspectionOf(driver, server)))
    return server
  } catch (error) {
    server.close()
    throw error
  }
}

function createServer(driver: Driver, name: string): Server {
  if (driver.external !== undefined) return createExternalServer(driver, driver.external, name)
  const description = driver.describe()
  const supervisor = new Supervisor(driver.isThreaded)
  try {
    const server = driver.createServer(supervisor, name)
    storeFactories.set(server, driver.inspect(inspectionOf(driver, server)))
    const [first, again, other] = [1, 1, 2].map((seed) => {
      server.reset(seed, RUN_START)
      const session = new Session(
        driver,
        (step) => step(server),
        () => RUN_START,
      )
      return driver.probe((text, parameters) => session.queryNow(text, parameters))
    })
    const isOnTime = first!.wallSeconds === EPOCH_MS / 1000
    if (isOnTime && first!.random === again!.random && first!.random !== other!.random) return server
    throw unavailable(
      `The server of ${name} (${description}) does not use the simulated ${isOnTime ? 'random numbers' : 'clock'}, so its runs could not be replayed. ` +
        "Use a dynamically linked build, such as your distribution's package.",
    )
  } catch (error) {
    supervisor.close()
    throw error
  }
}
