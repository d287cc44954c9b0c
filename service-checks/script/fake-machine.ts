import type http from 'node:http'
import type net from 'node:net'
import { inlineBuiltin } from '../../nodejs/host/inline-client.ts'
import type { ProgramSpec } from '../../nodejs/host/program-spec.ts'
import { machineOf } from '../../nodejs/machine.ts'
import type { AnyMachine } from '../../sim/machine/machine.ts'
import type { InlineFake } from './fake-service.ts'

/**
 * Returns the machine that runs a fake. `spec` is that of the test's own process, whose file holds the functions of the
 * fake.
 */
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
