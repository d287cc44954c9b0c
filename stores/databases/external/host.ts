/** What a store implements in order to be simulated on a server that is already running. It runs on a helper thread. */
import type { Remark } from '../../../checks/remarks.ts'
import type { DatabaseAddress } from '../definition.ts'
import type { Recovery, Shutdown } from '../engine/driver.ts'
import type { Request, Response, Time } from '../engine/supervisor.ts'

export type EngineResponse = Response & Recovery & { readonly warnings?: readonly Remark[] }

/** One simulated server. It answers only when the real server has come to rest, so real time decides nothing. */
export interface Engine {
  send(request: Request): Promise<EngineResponse>
  reset(seed: number, time: Time): Promise<void>
  restart(how: Shutdown, time: Time): Promise<EngineResponse>
  /** Removes its scratch objects. */
  close(): Promise<void>
}

/** One thread's use of a server. While it is connected, no other process removes its scratch objects. */
export interface Host<Options = unknown> {
  readonly version: string
  createEngine(options: Options): Promise<Engine>
  /** Removes all scratch objects of its owner, and disconnects. */
  close(): Promise<void>
}

export interface HostRequest {
  readonly address: DatabaseAddress
  /** Matches {@link OWNER_PATTERN}, and starts the name of each scratch object. */
  readonly owner: string
}

export const OWNER_PATTERN = 'petrel_[0-9a-f]{12}'
/** Holds the {@link HostRequest} of the clean-up process. Unlike arguments, variables are hidden from other users. */
export const CLEAN_UP_VARIABLE = 'PETREL_CLEAN_UP'
/** Generous, because a busy machine must not fail a run. */
export const CONNECT_TIMEOUT_MS = 20_000

/** What the simulation can ask of its helper thread. `id` is that of an engine. */
export interface Calls {
  /** Returns the server's version. */
  openHost(request: HostRequest): Promise<string>
  closeHost(owner: string): Promise<void>
  createEngine(owner: string, options: unknown): Promise<number>
  send(id: number, request: Request): Promise<EngineResponse>
  reset(id: number, seed: number, time: Time): Promise<void>
  restart(id: number, how: Shutdown, time: Time): Promise<EngineResponse>
  closeEngine(id: number): Promise<void>
}

export function unsupported(what: string): Error {
  return new Error(`${what} is not supported on an external server. Run this test with the native engine.`)
}

/** The server's CPU time cannot be seen, and a busy machine takes this much longer in real time. */
const REAL_TIME_FACTOR = 6
/** The simulation waits two minutes for its helper thread. */
const MAX_STATEMENT_MS = 100_000

export function realLimitMs({ maxCpuMs = Infinity }: Pick<Request, 'maxCpuMs'>): number {
  return Math.min(maxCpuMs * REAL_TIME_FACTOR, MAX_STATEMENT_MS)
}

/** Undefined if the work takes longer. */
export async function within<Result>(limitMs: number, work: Promise<Result>): Promise<Result | undefined> {
  let timer: NodeJS.Timeout | undefined
  try {
    return await Promise.race([
      work,
      new Promise<undefined>((resolve) => (timer = setTimeout(() => resolve(undefined), limitMs))),
    ])
  } finally {
    clearTimeout(timer)
  }
}
