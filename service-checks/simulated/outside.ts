/** Makes a run record the calls that nothing answers, and the fakes whose input it cannot read. */
import type { CallPhase } from '../../explore/undeclared.ts'
import type { ScriptRun } from '../script/script-run.ts'
import { coveredBy, namedBy } from '../search/data/paths.ts'
import type { Spec } from '../search/data/spec.ts'
import type { Trial } from '../search/data/trial.ts'

/** Call this before the world starts. */
export function watchOutside(run: ScriptRun, { fakes, ignore }: Pick<Spec, 'fakes' | 'ignore'>): void {
  // An entry such as `api` is a table or a service, and must not cover the host api.stripe.com.
  const [isNamed, isCovered] = [namedBy(ignore), coveredBy(ignore)]
  run.outside.rules = {
    fakes: fakes.filter((fake) => !isNamed(fake)),
    isIgnored: ({ host, port, request }) =>
      request === undefined ? isNamed(host) || isNamed(`${host}:${port}`) : isCovered(`${host}/${request}`),
  }
}

export function phaseOf({ kind, operations }: Trial): CallPhase {
  if (operations.length === 0) return kind === 'serial' ? 'idle' : 'start'
  return kind === 'serial' && operations.length === 1 ? 'alone' : 'other'
}
