import { existsSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import * as core from '../../api/core.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { aCount, aFunction, aText, fits, listOf, mustPass, record, wholeFrom } from '../../sim/validation/checked.ts'
import type { PetrelConfig } from '../project/config.ts'
import { importUserModule } from '../project/user-module.ts'
import { unknownName } from '../terminal/suggest.ts'
import type { Lab, LabConfigOptions, LabStage, Submission } from './lab.ts'
import { loadSubmission } from './submission.ts'

export const BUNDLED_LABS: readonly string[] = ['kv', 'raft']

const aName = fits('lowercase letters, digits and "-"', (name) => typeof name === 'string' && /^[a-z\d-]+$/.test(name))
const aStage = record({
  required: { name: aName, points: aCount, runs: wholeFrom(1), scenario: aFunction },
  optional: { plan: aFunction },
})
const aLab = record({ required: { title: aText, entry: aText, stages: listOf(aStage) } })

/** Resolves the name of a bundled lab, or a path relative to `from`. */
export function labFolder(given: string, from = '.'): string {
  if (BUNDLED_LABS.includes(given))
    return fileURLToPath(new URL(`labs/${given}`, import.meta.resolve('petrel/package.json')))
  if (existsSync(resolve(from, given, 'lab.ts'))) return resolve(from, given)
  return unknownName('lab', given, BUNDLED_LABS, { hint: 'For your own lab, pass the folder that contains lab.ts.' })
}

export async function loadLab(given: string, from?: string): Promise<Lab> {
  const file = join(labFolder(given, from), 'lab.ts')
  const { exported } = await importUserModule(file, async () => ({ ...core, labConfig: loadLabConfig }))
  mustPass(aLab, exported, 'bad-lab', file)
  const names = (exported as Lab).stages.map(({ name }) => name)
  if (names.length === 0 || new Set(names).size < names.length)
    throw new UsageError('bad-lab', `${file}: a lab needs at least one stage, and each stage needs its own name.`)
  return exported as Lab
}

export function scenarioOf(stage: LabStage, submission: Submission): Scenario {
  const scenario = stage.scenario(submission)
  // Students declare no messages, and a lab never runs on sockets.
  const real = { socketRules: false, ...scenario.real }
  // Students may keep state in closures and module variables, which rewinding cannot restore.
  return { ...scenario, real, name: stage.name, hiddenState: true }
}

export async function loadLabConfig({ lab, program, base }: LabConfigOptions): Promise<PetrelConfig> {
  const folder = dirname(fileURLToPath(base))
  const { stages } = await loadLab(lab, folder)
  const submission = loadSubmission(resolve(folder, program))
  return { scenarios: stages.map((stage) => scenarioOf(stage, submission)) }
}
