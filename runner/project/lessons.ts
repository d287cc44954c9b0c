import { resolve } from 'node:path'
import type { Lesson } from '../../explore/session/lesson.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { lessons } from '../../scenarios/lessons/index.ts'
import type { Catalogue } from './catalogue.ts'
import { isLesson, loadUserModule } from './load-user-code.ts'

export { lessons }

/** A lesson and the catalogue that contains its scenario. */
export interface FoundLesson {
  readonly lesson: Lesson
  readonly catalogue: Catalogue
}

/** Finds a bundled lesson by number, or loads a file's default export. */
export async function findLesson(given: string): Promise<FoundLesson> {
  const builtIn = lessons.get(Number(given))
  if (builtIn !== undefined) return { lesson: builtIn, catalogue: catalogueOf(builtIn) }
  if (/^\d+$/.test(given)) {
    throw new UsageError('no-such-lesson', `There is no lesson ${given}. Run petrel learn to list the lessons.`)
  }
  const { exported, files } = await loadUserModule(given)
  if (isLesson(exported))
    return {
      lesson: exported,
      catalogue: { ...catalogueOf(exported), defaults: [exported.scenario], configPath: resolve(given), files },
    }
  throw new UsageError(
    'no-lesson',
    `${given} must have a lesson as its default export: { title, about, scenario, plan, steps, summary }.`,
  )
}

export function catalogueOf({ scenario }: Lesson): Catalogue {
  return { scenarios: [scenario], defaults: [], configPath: undefined, files: [] }
}
