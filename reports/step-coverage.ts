import type { SweepSummary } from '../explore/result.ts'
import type { Exploration, StepCoverage } from '../explore/scenario/survey.ts'
import { sectionLines } from './coverage.ts'
import { knownLines } from './known.ts'
import type { Style } from './text/style.ts'
import { count, plural } from './text/words.ts'
import { safe } from './text/text.ts'

/** About twenty lines. The summary's `exploration` has them all. */
const MAX_NAMES = 40

/** What a sweep of async nodes has tried, and what not. After a failure, only what an explorer has reached is left. */
export function stepCoverageLines({ steps = [], exploration, verdict }: SweepSummary, style: Style): readonly string[] {
  if (exploration !== undefined) return explorationLines(exploration, verdict === 'violated' ? [] : steps, style)
  if (steps.length === 0 || verdict === 'violated') return []
  const ordinary = steps.filter(({ isRecovery }) => isRecovery !== true)
  const ofRecovery = steps.filter(({ isRecovery }) => isRecovery === true)
  const sections = {
    tried: [
      `${describeShare(ordinary)} of step met a fault`,
      ...(ofRecovery.length === 0 ? [] : [`${describeShare(ofRecovery)} of recovery step met a fault`]),
    ],
    'no fault at': listUntried(ordinary),
    recovery: listUntried(ofRecovery).map((name) => `no fault at ${name}`),
  }
  return sectionLines(sections, style)
}

function joined(names: readonly string[]): readonly string[] {
  const more = names.length > MAX_NAMES ? [`and ${count(names.length - MAX_NAMES)} more`] : []
  return names.length === 0 ? [] : [[...names.slice(0, MAX_NAMES), ...more].join('; ')]
}

function explorationLines(reached: Exploration, changes: readonly StepCoverage[], style: Style): readonly string[] {
  const untried = listUntried(changes)
  const sections = {
    screens: joined(reached.screens),
    writes: reached.writes.length === 0 ? ['none'] : joined(reached.writes),
    refused: joined(reached.refusedWrites),
    'not sent': joined(reached.unsentForms),
    'not used': joined(reached.unusedControls),
    compared:
      changes.length === 0
        ? []
        : [`${count(changes.length - untried.length)} of ${plural(changes.length, 'kind')} of change`],
    'not judged': joined(untried),
  }
  return sectionLines(sections, style)
}

function listUntried(steps: readonly StepCoverage[]): readonly string[] {
  return steps.filter(({ runsWithFault }) => runsWithFault === 0).map(({ name }) => name)
}

function describeShare(steps: readonly StepCoverage[]): string {
  return `${count(steps.length - listUntried(steps).length)} of ${plural(steps.length, 'kind')}`
}

/** What a test that has not passed adds to its message. Empty unless it has explored a page. */
export function describeReach(summary: SweepSummary, style: Style): string {
  return summary.exploration === undefined ? '' : `\n${stepCoverageLines(summary, style).join('\n')}\n`
}

/** What a test prints when it has passed. Undefined unless its scenario has steps or known failures. */
export function describePass(summary: SweepSummary, style: Style): string | undefined {
  const lines = [...stepCoverageLines(summary, style), ...knownLines(summary, style)]
  const { scenario, passes } = summary
  const allRuns = passes.reduce((sum, { runs }) => sum + runs, 0)
  return lines.length === 0
    ? undefined
    : [safe(`${scenario} passed ${plural(allRuns, 'run')}`, style), ...lines].join('\n')
}
