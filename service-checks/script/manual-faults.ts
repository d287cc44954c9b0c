import { inspect } from 'node:util'
import { fits, mustPass } from '../../sim/validation/checked.ts'
import { isHttpHead } from './candidates.ts'
import type { ScriptRun } from './script-run.ts'
import type { Track } from './service-handle.ts'
import { aSelector, filterOf, type Step, stepName } from './step.ts'
import type { Simulation, StepSelector } from './types.ts'

type ManualFaults = Pick<
  Simulation,
  'loseRequest' | 'loseResponse' | 'failRequest' | 'failResponse' | 'hold' | 'killAt'
>

const RESTART_AFTER_MS = 100
const aStatus = fits('a status from 400 to 599', (value) => Number.isInteger(value) && /^[45]\d\d$/.test(String(value)))

/** The methods of `sim` that put a fault at the next matching step. */
export function manualFaults(run: ScriptRun, track: Track): ManualFaults {
  const { injector, world, services } = run
  const trap = (method: string, selector: StepSelector, spring: (step: Step) => void, applies = isMessage): string => {
    mustPass(aSelector, selector, 'bad-option', `the step of sim.${method}`)
    const matches = run.matcherOf({ response: method.endsWith('Response'), ...filterOf(selector) })
    const call = `sim.${method}(${inspect(selector, { breakLength: Infinity })})`
    run.evidence.hasManualFaults = true
    run.traps.add({ call, matches: (step) => applies(step) && matches(step), spring })
    return call
  }
  const lose = (method: string) => (selector: StepSelector) =>
    void trap(method, selector, ({ message }) => injector.lose(message!.flow))
  const fail = (method: string, selector: StepSelector, status: number): void => {
    mustPass(aStatus, status, 'bad-option', `the status of sim.${method}`)
    const applies = ({ message }: Step): boolean => message !== undefined && isHttpHead(message)
    trap(method, selector, ({ message }) => injector.answer(message!.flow, status), applies)
  }
  /** The node to kill by default: the client of the request, or the server if the client is the test itself. */
  const victimOf = ({ message, node }: Step): string =>
    message === undefined ? node.id : message.link.client === run.test.id ? message.link.server : message.link.client
  return {
    loseRequest: lose('loseRequest'),
    loseResponse: lose('loseResponse'),
    failRequest: (selector, status = 503) => fail('failRequest', selector, status),
    failResponse: (selector, status = 502) => fail('failResponse', selector, status),
    hold: (selector) => {
      let release: (() => void) | undefined
      let isReleased = false
      const call = trap('hold', selector, (step) => {
        release = isReleased ? () => {} : run.hold(step)
      })
      return {
        reached: () => track(`${call}.reached()`, () => run.until(() => (release === undefined ? Infinity : 0))),
        release: () => {
          isReleased = true
          release?.()
        },
      }
    },
    killAt: (selector, service) => {
      const named = service === undefined ? undefined : services.named(service).map(({ node }) => node.id)
      const spring = (step: Step): void => {
        world.note(run.test, 'step', `kill at ${stepName(step)}`)
        for (const node of named ?? [victimOf(step)]) {
          const fault = { node, restartAfterMs: RESTART_AFTER_MS }
          if (step.message !== undefined) injector.begin({ kind: 'kill', ...fault })
          else if (node === step.node.id) injector.begin({ kind: 'crash-in-output', power: false, ...fault })
          else injector.defer(() => injector.begin({ kind: 'kill', ...fault }))
        }
      }
      trap('killAt', selector, spring, (step) => victimOf(step) !== run.test.id)
    },
  }
}

function isMessage({ message }: Step): boolean {
  return message !== undefined
}
