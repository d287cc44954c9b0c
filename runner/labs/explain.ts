import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join, relative, sep } from 'node:path'
import { fingerprintOf } from '../../explore/run/fingerprint.ts'
import { executeRun } from '../../explore/run/run.ts'
import { shrinkFailure } from '../../explore/shrinking/shrink.ts'
import { failureReport } from '../../reports/failure/failure.ts'
import { quoted } from '../../reports/text/quoted.ts'
import type { Style } from '../../reports/text/style.ts'
import { findScenario, loadCatalogue } from '../project/catalogue.ts'
import { storyOfToken } from '../project/token-run.ts'
import { openPlan } from '../sweep/project-tokens.ts'
import type { LabStage } from './lab.ts'
import { BUNDLED_LABS } from './load-lab.ts'
import { planStage } from './stage.ts'

/** Students rerun the tests after every edit, so shrinking gets a smaller budget than in a sweep. */
const MAX_REPLAYS = 800
const MAX_REPLAYED_EVENTS = 1_000_000

/** One stage of one submission. */
export interface StageJob {
  /** The lab's name or folder. */
  readonly lab: string
  /** The absolute path of the submission's entry file. */
  readonly entry: string
  readonly stage: string
  readonly seed: number
}

export interface ExplainOptions {
  readonly style: Style
  readonly shrink: boolean
}

/** Saves a failing run in the submission's `failures` folder, and returns its report. */
export async function explainFailure(stage: LabStage, job: StageJob, options: ExplainOptions): Promise<string> {
  const folder = relative('.', join(dirname(job.entry), 'failures'))
  const config = writeConfig(folder, job)
  const catalogue = await loadCatalogue(config, [stage.name])
  const scenario = findScenario(catalogue, stage.name)
  const plan = planStage(stage, scenario, job.seed)
  const { violations, events } = executeRun(scenario, plan)
  const [violation] = violations
  const maxReplays = Math.min(MAX_REPLAYS, Math.ceil(MAX_REPLAYED_EVENTS / events))
  if (violation === undefined) throw new Error(`Seed ${job.seed} passed when repeated: the code is not deterministic.`)
  const shrunk = options.shrink
    ? shrinkFailure(scenario, plan, fingerprintOf(scenario.name, violation), { maxReplays })
    : undefined
  const { run, result } = openPlan(catalogue, scenario, shrunk?.plan ?? plan)
  const tokenFile = join(folder, `${stage.name}.token`)
  writeFileSync(tokenFile, `${run.token}\n`)
  const target = `${quoted(tokenFile)} --config ${quoted(config)}`
  const story = storyOfToken(run, result, result.violations[0]!, target)
  return failureReport({ ...story, shrunk, next: [`npx petrel replay ${target} --watch`] }, options.style)
}

function writeConfig(folder: string, { lab, entry }: StageJob): string {
  const pathTo = (target: string): string => relative(folder, target).replaceAll(sep, '/')
  const name = BUNDLED_LABS.includes(lab) ? lab : pathTo(lab)
  const options = `{ lab: ${JSON.stringify(name)}, program: ${JSON.stringify(pathTo(entry))}, base: import.meta.url }`
  const file = join(folder, 'config.ts')
  mkdirSync(folder, { recursive: true })
  writeFileSync(file, `import { labConfig } from 'petrel'\n\nexport default await labConfig(${options})\n`)
  return file
}
