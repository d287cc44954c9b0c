import type http from 'node:http'
import type net from 'node:net'
import type { FakeService } from './types.ts'

/** What the code of a fake gets. It runs in a simulated process of its own, with the globals of that process. */
export interface FakeProcess {
  readonly net: typeof net
  readonly http: typeof http
  /** Reports a request for which the fake has no response, such as `POST /refunds`. */
  readonly unanswered: (request: string) => void
}

/** Behind the opaque public type. */
export interface InlineFake extends FakeService {
  /** Connections to any port of its host arrive at this one. */
  readonly port: number
  readonly run: (process: FakeProcess) => unknown
}

export function isInlineFake(service: unknown): service is InlineFake {
  return (service as Partial<FakeService> | null | undefined)?.isFake === true
}

/** Adds the services that are fakes by their nature to those that the test has listed. */
export function withInlineFakes<Setup extends { readonly services: object; readonly fakes?: readonly string[] }>(
  setup: Setup,
): Setup {
  const inline = Object.entries(setup.services).flatMap(([name, service]) => (isInlineFake(service) ? name : []))
  return { ...setup, fakes: [...new Set([...(setup.fakes ?? []), ...inline])] }
}
