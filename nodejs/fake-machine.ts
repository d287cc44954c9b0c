/** Runs the fakes that a test defines, such as `httpFake()`, in simulated processes of their own. */
import type http from 'node:http'
import type net from 'node:net'
import { ANY_PORT } from '../sim/machine/kernel.ts'
import type { AnyMachine } from '../sim/machine/machine.ts'
import { Addresses } from './builtins/sockets/addresses.ts'
import type { FakeProcess, InlineFake } from './helpers/inline-fake.ts'
import { codedError } from './host/errors.ts'
import { inlineBuiltin } from './host/inline-client.ts'
import type { Program } from './host/program.ts'
import type { ProgramSpec } from './host/program-spec.ts'
import { machineOf } from './machine.ts'

export interface FakeOptions {
  /** Without it, the network must direct connections to the fake's port. */
  readonly acceptsAnyPort?: boolean
  /** Whether a request without a route fails the run. Otherwise the run's director hears of it. */
  readonly needsAllRoutes?: boolean
}

/** The requests of one screen are made within this time, so that one failure names all the routes that they lack. */
const COLLECT_MISSING_MS = 200

/**
 * Returns the machine that runs a fake. `spec` is that of the test's own process, whose file holds the functions of the
 * fake.
 */
export function fakeMachine(name: string, fake: InlineFake, spec: ProgramSpec, options: FakeOptions = {}): AnyMachine {
  return machineOf(spec, (_load, program) => {
    const missingRoutes = new Set<string>()
    const failForMissing = (): void => {
      const routes = [...missingRoutes].sort().join(', ')
      const advice = "Add a route or a handler for each. The route '*' answers all other requests."
      program.fail(codedError('ERR_PETREL_NO_ROUTE', `The fake ${name} has no route for ${routes}. ${advice}`))
    }
    return fake.run({
      net: inlineBuiltin('net') as typeof net,
      http: inlineBuiltin('http') as typeof http,
      unanswered: (request) => {
        program.notice('advice', `has no route for ${request}, and answered it with status 501.`)
        program.ctx.kernel.unanswered?.({ host: name, request })
        if (options.needsAllRoutes === true && missingRoutes.size === 0)
          program.wake(failForMissing, COLLECT_MISSING_MS)
        missingRoutes.add(request)
      },
      askedPortOf: options.acceptsAnyPort === true ? forwardPorts(program, fake.port) : () => undefined,
    })
  })
}

/** Passes the connections of all other ports to `port`. */
function forwardPorts(program: Program, port: number): FakeProcess['askedPortOf'] {
  const addresses = new Addresses(program)
  const askedPorts = new Map<string, number>()
  program.listen(`port ${ANY_PORT}`, (event) => {
    if (event.kind !== 'accepted') return
    if (!program.listensTo(`port ${port}`)) return program.ctx.kernel.close(event.socket, true)
    askedPorts.set(`${event.from}:${event.fromPort}`, event.port)
    program.heard({ ...event, port })
  })
  program.ctx.kernel.listen(ANY_PORT)
  return ({ remoteAddress = '', remotePort }) =>
    askedPorts.get(`${addresses.find(remoteAddress)}:${remotePort}`) ?? port
}
