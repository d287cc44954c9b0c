/** What the parts of the agent share. There is one agent in each thread. */
import { AsyncLocalStorage } from 'node:async_hooks'
import type { Obstacle } from '../../stores/contract/obstacle.ts'
import type { DeclaredRoute, OriginId } from './protocol.ts'
import type { AnyFunction } from './native.ts'

/** Follows a request through all the asynchronous work that it causes. */
export interface Origin extends OriginId {
  /** The implementations that each mock has used for the original request, in their order. */
  readonly implementations: Map<object, (AnyFunction | undefined)[]>
  /** True once the test has its response, or the trial has ended. */
  isOver: boolean
  /** True if the request has used a pool that is older than the body of its test. */
  usesLastingPool?: boolean | undefined
  pattern?: string | undefined
  declaredRoutes?: readonly DeclaredRoute[] | undefined
  /** Is told of each call to a mock. The name may be empty. */
  onMockCall?: ((mock: object, name: string) => void) | undefined
}

export const origins = new AsyncLocalStorage<Origin | undefined>()

interface AgentState {
  /** True while trials run in this thread. */
  isChecking: boolean
  /** The global object of the tests, which a runner may keep in a sandbox. */
  realm: typeof globalThis
  /** Why no trial may run in this thread. */
  obstacle: Obstacle | undefined
  /** True once something other than a current request has called a server outside this process, as a heartbeat does. */
  callsInBackground: boolean
  readonly listeningPorts: Set<number>
  /** The ports on which any process of the suite has listened. */
  readonly portsOfSuite: Set<number>
  /** True while a test or one of its hooks runs. False in the final teardown, in which an application shuts down. */
  isAmongTests: boolean
  /** Counts the requests of the tests. */
  begunRequests: number
  /** True if this thread has received or sent a request since the body of a test last ended. */
  hasNewRequests: boolean
  hasHadTrials: boolean
  skippedFiles: readonly string[]
  onlyFiles: readonly string[] | undefined
  isParallel: boolean
}

export const state: AgentState = {
  isChecking: false,
  realm: globalThis,
  obstacle: undefined,
  callsInBackground: false,
  listeningPorts: new Set(),
  portsOfSuite: new Set(),
  isAmongTests: false,
  begunRequests: 0,
  hasNewRequests: false,
  hasHadTrials: false,
  skippedFiles: [],
  onlyFiles: undefined,
  isParallel: false,
}

/** Whether the running code works for a trial, even one that has ended. */
export function isInTrial(): boolean {
  return origins.getStore()?.isTrial === true
}

/** Whether work with this origin belongs to no request that a test is still waiting for. */
export function isBackground(origin: Origin | undefined): boolean {
  return origin === undefined || origin.isOver
}

export function idOf(origin: Origin | undefined): OriginId | undefined {
  return origin && { id: origin.id, isTrial: origin.isTrial }
}
