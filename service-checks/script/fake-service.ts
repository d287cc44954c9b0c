import type http from 'node:http'
import type net from 'node:net'
import { inlineBuiltin } from '../../nodejs/host/inline-client.ts'
import type { ProgramSpec } from '../../nodejs/host/program-spec.ts'
import { machineOf } from '../../nodejs/machine.ts'
import type { AnyMachine } from '../../sim/machine/machine.ts'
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

/** `spec` is that of the test's own process, whose file holds the functions of the fake. */
export function fakeMachine(name: string, fake: InlineFake, spec: ProgramSpec): AnyMachine {
  return machineOf(spec, (_load, program) =>
    fake.run({
      net: inlineBuiltin('net') as typeof net,
      http: inlineBuiltin('http') as typeof http,
      unanswered: (request) => {
        program.notice(`has no route for ${request}, and answered it with status 501.`)
        program.ctx.kernel.unanswered?.({ host: name, request })
      },
    }),
  )
}
