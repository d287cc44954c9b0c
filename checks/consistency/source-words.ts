import { finding } from '../judges/finding.ts'
import type { Finding } from '../judges/finding.ts'
import type { History } from '../history.ts'
import type { Model } from '../model.ts'
import { counted, inWords, samePlain } from '../plain.ts'
import type { ReadsFrom } from './reads-from.ts'

type Register = NonNullable<Model['register']>

/** Returns the model's register view, which these checkers need for the reads-from relation. Throws if it has none. */
export function registerOf(model: Model, checker: string): Register {
  if (model.register !== undefined) return model.register
  throw new TypeError(
    `${checker} requires a register model, but ${model.name} is not one. Use register, cas-register or dictionary`,
  )
}

/** Reports a read of a value that was never written, or only by a failed write. */
export function strayFinding(
  history: History<any, any>,
  model: Model,
  { strays, views }: ReadsFrom,
): Finding | undefined {
  const [stray] = strays
  if (stray === undefined) return undefined
  const { found } = views[stray.number]!
  const failed = history.find(
    ({ outcome, input }) =>
      outcome === 'fail' &&
      model.key?.(input) === model.key?.(stray.input) &&
      samePlain(model.register!(input, undefined).wrote, found),
  )
  const summary = `${counted(strays.length, 'operation')} found a value that nobody wrote`
  const words = inWords(found)
  return finding(failed === undefined ? [stray.operation] : [failed, stray.operation], (name) =>
    failed === undefined
      ? { shape: 'value nobody wrote', summary, because: [`T1 read ${words}, which nobody wrote: a contradiction`] }
      : {
          shape: 'value of a failed write',
          summary,
          because: [
            `${name(failed)} failed to write ${words}`,
            `However ${name(stray.operation)} read ${words}: a contradiction`,
          ],
        },
  )
}

/** The reason for an `unknown` verdict when written values are not unique. */
export function ambiguityIn(name: string, { ambiguous, views }: ReadsFrom): string {
  const { operation, number } = ambiguous[0]!
  const words = inWords(views[number]!.found)
  return (
    `${name}: cannot determine which write operation ${operation.id} of ${operation.process} read, because several operations wrote ${words}` +
    ` or it was the initial value. Use a unique value for each write`
  )
}
